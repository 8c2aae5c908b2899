// Node loads this file before `npm start`, `npm test` and the build, whose syntax an old Node cannot parse.
const needed = require('../package.json').engines.node.replace('>=', '');
const found = process.versions.node;

if (found.localeCompare(needed, 'en', { numeric: true }) < 0) {
  console.error(
    `create-xerv-deploy needs Node.js ${needed} or newer; this is ${found}. Get one from https://nodejs.org`,
  );
  process.exit(3);
}
