import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';

const head = `import { awaited, runTask, type Task, type Work } from './task.ts';
declare function check(): Task<boolean>;
declare const plugin: { admit?(): Work<void> };
declare function later(act: () => void): void;
declare function gated(work: () => Work<boolean>): void;
declare const flag: boolean;
function* inferred() { return yield* check(); }
function* numbers() { yield 1; }`.split('\n');

const skipped = [
  'function* f() { check(); }',
  'function* f() { void check(); }',
  'function* f() { yield check(); }',
  'function* f() { return check(); }',
  'function* f() { if (!check()) throw 1; }',
  'function* f() { flag && check(); }',
  'function* f() { const allowed = check(); if (!allowed) throw 1; }',
  'function* f() { const { done } = { done: check() }; }',
  'function* f() { plugin.admit?.(); }',
  'function* f() { inferred(); }',
  'async function f() { await check(); }',
  'async function f() { await plugin.admit?.(); }',
  'async function f(task: Task<void>) { await task; }',
  'async function f() { const task = check(); await task; }',
  'async function f() { return check(); }',
  'async function f() { await Promise.all([check()]); }',
  'async function f() { await Promise.all([1].map(() => check())); }',
  'void Promise.resolve().then(() => check());',
  'later(() => check());',
  'later(check);',
  'later(function* () { yield* check(); });',
];
const run = [
  'function* f() { if (!(yield* check())) throw 1; }',
  'function* f() { yield* awaited(plugin.admit?.()); }',
  'function* f() { const task = flag ? check() : inferred(); yield* task; }',
  'function f(): Task<boolean> { return check(); }',
  'const f = () => check();',
  'async function f() { await runTask(check()); }',
  'gated(() => check());',
  'gated(check);',
  'gated(function* () { yield* check(); });',
  'for (const number of numbers()) void number;',
];
const cases = [...skipped, ...run];

const folder = mkdtempSync(join(tmpdir(), 'orrery-tasks-'));
let reported: (string | undefined)[];
let status: number | null;
beforeAll(() => {
  for (const path of ['package.json', 'tsconfig.base.json', 'tools/lint', 'libs/runtime/src/async/task.ts'])
    cpSync(path, join(folder, path), { recursive: true });
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  writeFileSync(
    join(folder, 'libs/runtime/src/async/cases.ts'),
    [...head, ...cases.map((code) => `{ ${code} }`)].join('\n'),
  );
  const outcome = spawnSync(process.execPath, ['tools/lint/unrun-tasks.ts'], { cwd: folder, encoding: 'utf8' });
  status = outcome.status;
  reported = [...outcome.stderr.matchAll(/cases\.ts:(\d+)/g)].map(([, line]) => cases[Number(line) - head.length - 1]);
});
afterAll(() => rmSync(folder, { recursive: true }));

it('reports every way to skip a task, and no way to run one', () => {
  expect([...new Set(reported)]).toEqual(skipped);
  expect(status).toBe(1);
});
