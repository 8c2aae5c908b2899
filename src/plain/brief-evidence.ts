import type { Diagnosis } from '../release/events.ts';
import { describeValues, withFirstChanges } from '../release/rollout/name-values.ts';

/** Returns the evidence for people, in which a failed pull does not repeat its image. JSON keeps the node's exact words. */
export function briefEvidence(diagnosis: Diagnosis): readonly string[] {
  const { cause, image, message, evidence, nodeName: node } = diagnosis;
  if (cause !== 'image-pull' || !image) return evidence;
  // The first line names the image and the node. The others quote the kubelet.
  const [place = '', ...quotes] = evidence;
  const briefPlace = message.includes(image)
    ? `pull failed${node ? ` on node ${node}` : ''}`
    : place;
  return [briefPlace, ...quotes.map((line) => withoutImage(line, image))];
}

/** Returns the evidence for a note. Of a container, that is only its last event and the last line of its log. */
export function latestEvidence({ evidence, containerLog: log }: Diagnosis): readonly string[] {
  if (!log) return evidence;
  return [evidence.slice(0, log.start), evidence.slice(log.start)].flatMap((part) =>
    part.slice(-1),
  );
}

/**
 * Returns the advice for a note: the values, unless a crash is older than the change or no value helps.
 * It cuts the changes, which on a first install are all values of a preset.
 */
export function briefAdvice(diagnosis: Diagnosis): string[] {
  if (diagnosis.crashedEarlier) return [diagnosis.next];
  if (diagnosis.manualFix) return [`If it stays: ${diagnosis.manualFix}`];
  return describeValues(withFirstChanges(diagnosis, 3, 'your values'));
}

/** Drops only whole words, because a short name such as `redis` can be part of a pod's name or a URL. */
function withoutImage(line: string, image: string): string {
  return line
    .replaceAll(` "${image}"`, '')
    .replaceAll(`: ${image}:`, ':')
    .replaceAll(` ${image} `, ' the image ');
}
