import * as z from 'zod/mini';
import { defaultRepository } from '../image-name.ts';
import { section, setting, value } from './documented.ts';
import {
  imageDigest,
  imageRepository,
  imageTag,
  object,
  stringMap,
  textMatching,
  whole,
} from './formats.ts';

/** Replicas, image, names and labels. */
export const common = {
  replicaCount: value(
    whole(0),
    1,
    'How many pods run XERV, unless autoscaling, keda or externalAutoscaler is enabled. For raft, use 3, 5 or 7. XERV 0.1.0 gives each replica its own queue, whatever the backend.',
  ),
  image: section('Which XERV the pods run, and where the nodes pull it from.', {
    repository: value(
      imageRepository,
      defaultRepository,
      'Registry and name of the image, without a tag.',
    ),
    tag: value(
      imageTag,
      '',
      "The version of XERV, or any other tag of the image. TAG@sha256:… pins it. Empty: the chart's appVersion. Write a tag that looks like a decimal number (1.10) in quotes.",
    ),
    digest: value(
      imageDigest,
      '',
      'Pins the exact image, whatever the tag says. It has the form sha256:…, and also wins over a digest in the tag.',
    ),
    pullPolicy: value(
      z.enum(['Always', 'IfNotPresent', 'Never']),
      'IfNotPresent',
      'When a node pulls the image: IfNotPresent, Always or Never.',
    ),
  }),
  imagePullSecrets: setting(
    value(
      z.array(z.strictObject({ name: z.string().check(z.minLength(1)) })),
      [],
      'Secrets that hold the credentials of a private registry.',
      [{ name: 'registry-credentials' }],
    ),
  ),
  nameOverride: value(
    textMatching(
      /^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$/,
      'Use lower-case letters, digits and -, with a letter or digit at both ends.',
    ),
    '',
    'Replaces the chart name in object names and in the label app.kubernetes.io/name.',
  ),
  fullnameOverride: value(
    textMatching(
      /^([a-z]([-a-z0-9]*[a-z0-9])?)?$/,
      'Use lower-case letters, digits and -. Start with a letter, and end with a letter or digit.',
    ),
    '',
    'Replaces the whole name of the objects. On a release with data, a new name means new, empty volumes.',
  ),
  commonLabels: setting(value(stringMap, {}, 'Labels for every object and every pod.')),
  commonAnnotations: value(stringMap, {}, 'Annotations for every object (not for the pods).'),
  global: setting(
    value(
      object,
      {},
      'Values that several charts share. This chart reads two: imageRegistry replaces the registry of every image, and imagePullSecrets adds pull secrets to every pod.',
      { imageRegistry: 'mirror.example.com', imagePullSecrets: ['registry-credentials'] },
    ),
    ['imageRegistry', 'imagePullSecrets'],
  ),
};

/** Facts about the cluster that the chart cannot find out. */
export const cluster = {
  clusterDomain: value(
    textMatching(
      /^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/,
      'Write a domain in lower case, without a dot at either end, such as cluster.local.',
    ),
    'cluster.local',
    'DNS domain of the cluster, for features that need full Service names.',
  ),
};
