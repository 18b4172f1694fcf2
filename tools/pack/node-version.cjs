'use strict';
const [major, minor] = process.versions.node.split('.').map(Number);

/** Why this Node cannot run the package; `undefined` where it can. Earlier ones cannot `require` ES modules. */
exports.problem =
  major > 22 || (major === 22 && minor >= 12) || (major === 20 && minor >= 19)
    ? undefined
    : `Node 20.19, 22.12 or later is needed, and this is ${process.versions.node}. ` +
      'Without another one on this machine: "npm install --save-dev node@26"; npm scripts and npx then use that';
