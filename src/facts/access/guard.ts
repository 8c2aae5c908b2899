import * as z from 'zod/mini';
import { admitsEveryone } from '../../values/address-ranges.ts';

/** Only what XERV's own pods enforce is known. A controller or a cloud may ignore what an object asks for. */
const levels = ['open', 'unverified', 'known'] as const;

/** What one setting does to callers from outside, as far as the objects show it. */
export interface Guard {
  readonly level: (typeof levels)[number];
  /** What the objects show, and what they do not. It follows the exposure's name and a colon. */
  readonly text: string;
  /** Set if an unverified guard clearly asks for a protection. An annotation, say, may do anything. */
  readonly asksFor?: 'allow-list' | undefined;
  /** The addresses that get in. */
  readonly ranges?: readonly string[];
  /** Set if callers may fake one of those addresses, so that the list alone would mislead. */
  readonly isForgeable?: true;
}

export const known = (text: string): Guard => ({ level: 'known', text });
export const unverified = (text: string): Guard => ({ level: 'unverified', text });
export const open = (text: string): Guard => ({ level: 'open', text });

/** Whether the objects do not even show that a protection is meant. */
export const isUnclear = ({ level, asksFor }: Guard): boolean => level === 'unverified' && !asksFor;

/** A stronger guard has a higher rank. */
export const rank = (guard: Guard): number =>
  levels.indexOf(guard.level) - (isUnclear(guard) ? 0.5 : 0);

/** Picks the guard that decides if a caller must pass all of them. */
export const strongest = (guards: readonly Guard[]): Guard | undefined =>
  guards.toSorted((a, b) => rank(b) - rank(a))[0];

/** Picks the guard that decides if a caller needs to pass only one of them. */
export const weakest = (guards: readonly Guard[]): Guard | undefined =>
  guards.toSorted((a, b) => rank(a) - rank(b))[0];

const addressOrRange = z.union([z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()]);

/** An empty list is not a guard. */
export function judgeAllowList(ranges: readonly string[]): Guard[] {
  if (ranges.length === 0) return [];
  const list = ranges.join(', ');
  const valid = ranges.filter((range) => z.safeParse(addressOrRange, range.trim()).success);
  if (admitsEveryone(valid)) return [open(`the addresses ${list} include everyone`)];
  return valid.length === ranges.length
    ? [{ ...unverified(`it asks to admit only ${list}`), asksFor: 'allow-list', ranges }]
    : [unverified(`the allow-list ${list} holds more than addresses, so its effect is unknown`)];
}

export const splitRanges = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean);
