import * as z from 'zod/mini';
import {
  digestPattern,
  imagePattern,
  maxRepositoryLength,
  repositoryPattern,
  tagPattern,
} from '../image-name.ts';

// helm checks these patterns too. Its engine (Go's RE2) has no look-around and no back references.

/** A whole number, by default at most 2^31-1: the limit for most counts in Kubernetes. */
export const whole = (min: number, max = 2_147_483_647) => z.int().check(z.gte(min), z.lte(max));

export const port = whole(1, 65_535);

/** A number or percentage of pods; the empty string means "not set". */
export const podShare = z.union([whole(0), z.string().check(z.regex(/^([0-9]+%)?$/))]);

/** A Kubernetes quantity, as text (`500m`, `1Gi`) or as a number. */
export const quantity = z.union([
  z
    .string()
    .check(
      z.regex(/^([0-9]+\.?[0-9]*|\.[0-9]+)(n|u|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei|[eE][+-]?[0-9]+)?$/),
    ),
  z.number().check(z.gte(0)),
]);

/** Text that may also be written as a number or boolean; the chart quotes it. */
export const scalar = z.union([z.string(), z.number(), z.boolean()]);

/** Labels, annotations, node selectors. */
export const stringMap = z.record(z.string(), scalar);

/** Maps that the chart passes on to Kubernetes. */
export const objects = z.array(z.looseObject({}));

/** A map that the chart passes on to Kubernetes. */
export const object = z.looseObject({});

export const strings = z.array(z.string());

/** An object's name (DNS-1123 subdomain); the empty string means "none". */
export const optionalName = z
  .string()
  .check(z.maxLength(253), z.regex(/^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$/));

export const accessMode = z.enum([
  'ReadWriteOnce',
  'ReadWriteOncePod',
  'ReadWriteMany',
  'ReadOnlyMany',
]);

/** The name of a StorageClass; `""` means the cluster's default, `-` none. */
export const storageClassName = z.string().check(z.regex(/^(-|[a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$/));

/**
 * A duration in the format of Istio and Linkerd, such as `1m30s`; the empty string means "not set".
 */
export const duration = z.string().check(z.regex(/^(([0-9]+(\.[0-9]+)?(h|m|s|ms))+)?$/));

/** An image repository with its registry, without tag and digest. */
export const imageRepository = z
  .string()
  .check(z.maxLength(maxRepositoryLength), z.regex(new RegExp(`^${repositoryPattern}$`)));

/** Like `imageRepository`; the empty string means "not set". */
export const optionalImageRepository = z
  .string()
  .check(z.maxLength(maxRepositoryLength), z.regex(new RegExp(`^(${repositoryPattern})?$`)));

/** A tag or a digest. YAML may read a tag as a number. The empty string means "not set". */
export const imageTag = z.union([
  z.string().check(z.regex(new RegExp(`^(${tagPattern}|${digestPattern})?$`))),
  z.int().check(z.gte(0)),
]);

/** An image digest; the empty string means "not set". */
export const imageDigest = z.string().check(z.regex(new RegExp(`^${digestPattern}?$`)));

/** An image with tag or digest; the empty string means "not set". */
export const optionalImage = z.string().check(z.regex(new RegExp(`^(${imagePattern})?$`)));

export const secretKey = z.string().check(z.regex(/^[-._a-zA-Z0-9]+$/));
