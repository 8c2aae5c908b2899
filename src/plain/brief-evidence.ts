import { type Diagnosis, nodeName } from '../release/events.ts';

/** Returns the evidence for people, in which a failed pull does not repeat its image. JSON keeps the node's exact words. */
export function briefEvidence(diagnosis: Diagnosis): readonly string[] {
  const { cause, image, message, evidence, [nodeName]: node } = diagnosis;
  if (cause !== 'image-pull' || !image) return evidence;
  // The first line names the image and the node. The others quote the kubelet.
  const [place = '', ...quotes] = evidence;
  const briefPlace = message.includes(image)
    ? `pull failed${node ? ` on node ${node}` : ''}`
    : place;
  return [briefPlace, ...quotes.map((line) => withoutImage(line, image))];
}

/** Drops only whole words, because a short name such as `redis` can be part of a pod's name or a URL. */
function withoutImage(line: string, image: string): string {
  return line
    .replaceAll(` "${image}"`, '')
    .replaceAll(`: ${image}:`, ':')
    .replaceAll(` ${image} `, ' the image ');
}
