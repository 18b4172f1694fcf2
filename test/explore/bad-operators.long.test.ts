/** @needs linux, kubectl, setsid */
import { execFileSync } from 'node:child_process';
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { create, Explorer, note } from './explorer.ts';

jest.setTimeout(300_000);

const user = new Explorer(['GOOGLE_APPLICATION_CREDENTIALS=made-up', 'GOFLAGS=-mod=mod']);
afterEach(() => expect(user.leftovers).toEqual([]));
afterAll(() => user.leave());

/** Ignores signals, and has a child and a daemon that do too. */
const stubborn = `trap '' TERM INT HUP; sleep 600 & (setsid sleep 600 &);`;
const watching = 'kubectl get --raw "/apis/example.com/v1/notes?watch=1"';

it.each([
  [[], '-mod=mod, none'],
  [['--inherit-env', 'GOOGLE_APPLICATION_CREDENTIALS'], '-mod=mod, made-up'],
])("with %j, the operator gets these of the shell's variables: %s", async (flags, seen) => {
  const operator = ['sh', '-c', 'echo "$GOFLAGS, $(printenv GOOGLE_APPLICATION_CREDENTIALS || echo none)"; exit 3'];
  expect((await user.explore({}, ...flags, '--', ...operator).ended).stderr).toContain(`  ${seen}\n`);
});

it.each([
  [['./missing'], './missing was not found'],
  [['./crd.yaml'], './crd.yaml is not executable'],
  [['sh', '-c', `${stubborn} echo "bad port $0"; exit 3`, '{port}'], /sh exits with status 3\n {2}bad port \d+\n$/],
  [['sh', '-c', `${stubborn} wait`], 'sh has not listed or watched anything within 2s'],
])('says why %j does not start', async (command, message) => {
  const { exitCode, stderr } = await user.explore({}, '--timeout', '2s', '--', ...command).ended;
  expect(stderr).toMatch(/^orrery: the operator does not start: /);
  expect(stderr).toMatch(message);
  expect(exitCode).toBe(2);
});

it('reports an operator that never rests', async () => {
  const script = `${stubborn} kubectl get --raw /apis/example.com/v1/notes; while :; do :; done`;
  const { findings } = await user.report({}, '--timeout', '5s', '--', 'sh', '-c', script);
  expect(findings).toMatchObject([{ headline: 'the operator never rests' }]);
});

it.each([
  [[create, { delete: note }], 'changed nothing in any step, although it got the events of notes'],
  [[create, { patch: { ...note, spec: { txet: 'a' } } }], /the step "step 2" fails: .*unknown field "spec.txet"/],
])('does not pass when the steps %j test nothing', async (steps, message) => {
  const { exitCode, stderr } = await user.explore({ steps }, '--', 'sh', '-c', watching).ended;
  expect(stderr).toMatch(message);
  expect(exitCode).toBe(2);
});

it.each([
  ['SIGINT', 130],
  ['SIGKILL', null],
] as const)('leaves no process after %s', async (signal, exitCode) => {
  const pipe = join(user.home, signal);
  execFileSync('mkfifo', [pipe]);
  const running = user.explore({}, '--', 'sh', '-c', `${stubborn} echo > ${signal}; wait`);
  await readFile(pipe);
  expect(user.leftovers.length).toBeGreaterThan(4);
  expect(await running.stop(signal)).toMatchObject({ exitCode, stderr: '' });
});

it("kills the operator's process group after SIGKILL of both the command and its worker", async () => {
  const pipe = join(user.home, 'worker');
  execFileSync('mkfifo', [pipe]);
  // The response shows that the worker has finished starting the operator.
  const running = user.explore(
    {},
    '--',
    'sh',
    '-c',
    `trap '' TERM INT HUP; sleep 600 & kubectl get --raw /version; echo $PPID > worker; wait`,
  );
  const parents = [Number(running.child.pid), Number.parseInt(await readFile(pipe, 'utf8'), 10)];
  const processes = () => user.leftovers.filter((name) => /^\d+$/.test(name));
  expect(processes().length).toBeGreaterThanOrEqual(4);
  // Stopped first, so that neither cleans up after the other.
  for (const signal of ['SIGSTOP', 'SIGKILL']) for (const pid of parents) process.kill(pid, signal);
  await eventually('the operator and its child exit', async () => processes().length === 0);
  for (const directory of user.leftovers) await rm(join(user.home, directory), { recursive: true });
});

it.each([
  [{ step: [] }, [], 'steps.yaml: file has no field "step"'],
  [{ steps: [{ name: 'a' }] }, [], 'steps[0] needs exactly one of apply, patch, delete'],
  [{ steps: [{ ...create, check: 'object.a' }] }, [], "undeclared reference to 'object'"],
  [{ steps: [] }, [], 'there is nothing to do'],
  [{ manifests: ['note.yaml'] }, [], 'note.yaml:1, document 1: Note hello: no matches for kind'],
  [{}, ['--only', 'fire'], '--only must be kill-after-write or'],
  [{}, ['--budget=-1s'], '--budget must be a duration'],
  [{}, ['--shard', '0/2'], '--shard must be I/N with I from 1 to N'],
  [{}, ['--accepted', 'missing.txt'], 'the accepted findings in missing.txt cannot be read'],
  [{}, ['--replay', 'note.yaml'], 'note.yaml cannot be replayed'],
])('rejects %j with %j', async (file, flags, message) => {
  const { exitCode, stderr } = await user.explore(file, ...flags, '--', 'true').ended;
  expect(stderr).toContain(message);
  expect(exitCode).toBe(2);
});
