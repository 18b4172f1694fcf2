import { expect, it } from '@jest/globals';
import { callerOf } from './caller.ts';

// Ancestors of the command from its parent upwards, and how many of them are go-betweens.
it.each([
  [['pytest', '-bash'], 0],
  [['sh -c orrery up -d', 'npm exec orrery up -d', 'java -jar suite.jar'], 2],
  [['node /usr/bin/pnpm exec orrery up', 'pytest'], 1],
  [['node /p/.yarn/releases/yarn-4.9.2.cjs run orrery up', 'node /usr/bin/yarn run orrery up', 'pytest'], 2],
  [['bash ci.sh', 'bash ci.sh', '-bash'], 1],
  [['/bin/sh -c orrery up -d 2>&1 | jq .', 'make test'], 1],
  [['sh -c orrery up -d && cargo test', 'make test'], 0],
  [['sh -c K=$(orrery up -d) cargo test', 'make test'], 0],
  [['sh -c orrery up -d', 'npm test', '-bash'], 1],
  [['python worker.py', 'python worker.py'], 0],
])('the caller among %j', (commands, goBetweens) => {
  const factsOf = (id: number) => ({ parent: id + 1, command: commands[id - 100] ?? 'init', startedAt: '' });
  expect(callerOf(100, factsOf)).toBe(100 + goBetweens);
});
