'use strict';
/* Runs before anything else on whatever Node the host has, so it uses no recent syntax. */
const [major, minor] = process.versions.node.split('.').map(Number);

/** Why this Node cannot run Orrery; `undefined` where it can. Early releases of Node 26 lose all but the first frame of a Zstandard layer. */
exports.problem =
  major > 26 || (major === 26 && minor >= 15)
    ? undefined
    : `Orrery needs Node 26.15 or later, and this is Node ${process.versions.node}.`;

/** For a command: prints the problem, if there is one, and exits. */
exports.exitOnOlderNode = () => {
  if (exports.problem === undefined) return;
  process.stderr.write(`${exports.problem}\n`);
  process.exit(1);
};
