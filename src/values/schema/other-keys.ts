/** By convention, a top-level key that begins with `x-`, `.` or `_` only holds YAML anchors. */
export const anchorKey = /^(?:x-|[._])./;

/**
 * The top-level keys that the chart accepts and does not read. `enabled` and `tags` are for a
 * parent chart. They have no default, because a default for `enabled` would overrule the tags.
 */
export const otherKey = new RegExp(`${anchorKey.source}|^(?:enabled|tags|\\$schema)$`);
