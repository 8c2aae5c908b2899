import { maskTyped } from '../values/mask.ts';

/** The end of a URL that is plainly a host: it has a port of Redis or NATS, or the name of a Service. */
const plainHost =
  /(?<=^\w+:\/\/(?:.*@)?)[\w.-]+(?::(?:6379|6380|4222)|\.svc(?:\.[\w.-]*)?(?::\d{0,5})?)(?:\/\d*)?$/;

/** What a field shows: dots for whatever may be a password, and the host once it is known to be one. */
export function showTyped(text: string, isSecret: boolean): string {
  const masked = maskTyped(text, isSecret);
  const host = isSecret && plainHost.exec(text);
  if (!host) return masked;
  // With the @ before it.
  const start = host.index - 1;
  return masked.slice(0, start) + text.slice(start);
}
