import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';

/** By chance alone, two such lists would share about twenty-five ports. */
const count = 500;

/** It prints its ports, and lives until its input ends. */
const script = `
  const { freePort } = await import(${JSON.stringify(new URL('./free-port.driver.ts', import.meta.url))});
  process.stdout.end(JSON.stringify(await Promise.all(Array.from({ length: ${count} }, freePort))));
  process.stdin.resume();`;

it('gives no port to two processes, and keeps neither alive', async () => {
  const children = [1, 2].map(() => spawn(process.execPath, ['--input-type=module', '--eval', script]));
  const exits = Promise.all(children.map((child) => once(child, 'exit')));
  const lists = await Promise.all(children.map(({ stdout }) => text(stdout)));
  for (const { stdin } of children) stdin.end();
  expect((await exits).map(([code]) => code)).toEqual([0, 0]);
  expect(new Set(lists.flatMap((list) => JSON.parse(list))).size).toBe(2 * count);
});
