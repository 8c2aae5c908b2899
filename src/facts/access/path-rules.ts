/** Which requests a rule takes, and how it changes their path. */
export interface PathRule {
  readonly path: string;
  /** As `segments`, /xerv takes /xerv/a; as `prefix`, it also takes /xerva. */
  readonly match: 'exact' | 'segments' | 'prefix' | 'regex';
  /** `to` replaces the prefix, or what the pattern matches. */
  readonly rewrite?:
    | (({ readonly prefix: string } | { readonly pattern: string }) & { readonly to: string })
    | undefined;
  /** Whether something that we cannot read, such as a middleware, may change the path. */
  readonly isOpaque?: boolean;
}

/** What a caller reaches through a rule. */
export interface Reach {
  /** What callers put in front of /api/v1, such as `/xerv`; undefined if it cannot be told. */
  readonly base: string | undefined;
  /** A `part` is some endpoints, without the one for health. */
  readonly reaches: 'api' | 'part' | 'nothing' | 'unknown';
}

const health = '/api/v1/health';
/** Builds of XERV's repository also serve /metrics. */
const endpoint = /^\/(api\/v1\/.|metrics$)/;

/** Follows a request through the rule, to see whether it arrives at a path that XERV serves. */
export function followPath(rule: PathRule): Reach {
  const start = rule.match === 'regex' ? literalStart(rule.path) : rule.path;
  const base = start.replace(/\/api\/v1\/.*|\/api(\/v1)?\/?$|\/$/, '');
  const ownBase = start.replace(/\/$/, '');
  const working = ['', base, ownBase].find((one) => forward(rule, one + health) === health);
  if (working !== undefined) return { base: working, reaches: 'api' };
  const arrives = forward(rule, start);
  if (arrives !== undefined && endpoint.test(arrives))
    return { base: arrives === start ? '' : base, reaches: 'part' };
  if (rule.match === 'regex' && (arrives ?? forward(rule, base + health)) === undefined)
    return { base: undefined, reaches: 'unknown' };
  return { base, reaches: rule.isOpaque ? 'unknown' : 'nothing' };
}

/** The text that a regular expression, or a pattern such as /xerv/*, starts with. */
const literalStart = (pattern: string): string =>
  pattern
    .replace(/^\^/, '')
    .replace(/(\.[*+]|\\\w|[([{*+?|$]).*/, '')
    .replaceAll('\\', '');

/** The path that XERV gets; undefined if the rule does not take the request. */
function forward(rule: PathRule, request: string): string | undefined {
  const { rewrite } = rule;
  try {
    if (!takes(rule, request)) return undefined;
    if (!rewrite) return request;
    if ('prefix' in rewrite) return rewrite.to + request.slice(rewrite.prefix.length);
    return request.replace(new RegExp(rewrite.pattern), rewrite.to);
  } catch {
    // Controllers know forms of regular expressions that JavaScript lacks.
    return undefined;
  }
}

function takes({ path, match }: PathRule, request: string): boolean {
  switch (match) {
    case 'exact':
      return request === path;
    case 'segments':
      return `${request}/`.startsWith(path.replace(/\/?$/, '/'));
    case 'prefix':
      return request.startsWith(path);
    case 'regex':
      return new RegExp(`^(?:${path})`).test(request);
  }
}
