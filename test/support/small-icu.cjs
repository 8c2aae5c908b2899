// Imitates a Node.js without ICU's break rules, which dies when it splits a text (nodejs/node#51752).
Intl.Segmenter.prototype.segment = () => process.abort();
