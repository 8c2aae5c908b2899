// Node loads this before the program under test. It touches none of the program's code.
import { subscribe } from 'node:diagnostics_channel';
import { appendFileSync } from 'node:fs';

/** @typedef {import('node:child_process').ChildProcess} Child */

/** @type {Set<Child>} */
const children = new Set();

// Records the arguments of every helm and kubectl, where no password may appear.
subscribe('child_process', (message) => {
  const child = /** @type {{process: Child}} */ (message).process;
  child.once('spawn', () => {
    children.add(child);
    appendFileSync('arguments.log', `${child.spawnargs.join(' ')}\n`);
  });
  child.once('exit', () => children.delete(child));
});

// HOLD_HELM simulates a slow helm: the first one that would write stands still until SIGWINCH.
let holdsHelm = Boolean(process.env.HOLD_HELM);
subscribe('child_process', (message) => {
  const child = /** @type {{process: Child}} */ (message).process;
  child.once('spawn', () => {
    if (!holdsHelm || !['upgrade', 'rollback'].includes(child.spawnargs[1] ?? '')) return;
    holdsHelm = false;
    child.kill('SIGSTOP');
    process.once('SIGWINCH', () => child.kill('SIGCONT'));
    console.error('helm is held');
  });
});

// SIGUSR2 advances the clock by a minute, so that no test sits through a fixed wait.
const realNow = Date.now;
let skipped = 0;
Date.now = () => realNow() + skipped;
// The program would take one leap for a sleep and subtract it, so its intervals fire each second.
const realSetInterval = setInterval;
/** @type {(() => void)[]} */
const intervals = [];
/** @param {() => void} callback @param {number} milliseconds */
function noteInterval(callback, milliseconds) {
  intervals.push(callback);
  return realSetInterval(callback, milliseconds);
}
Object.assign(globalThis, { setInterval: noteInterval });
process.on('SIGUSR2', () => {
  for (let second = 0; second < 61; second += 1) {
    skipped += 1000;
    for (const callback of intervals) callback();
  }
});

// SIGALRM simulates a CI runner that goes away: the program and its helm both get SIGKILL.
process.on('SIGALRM', () => {
  try {
    for (const { pid } of children) if (pid) process.kill(-pid, 'SIGKILL');
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
});
