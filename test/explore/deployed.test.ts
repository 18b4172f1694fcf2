/** @needs linux, helm, openssl, kubectl, unshare, nsenter, ip, mount, hostname */
import { randomUUID } from 'node:crypto';
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { freePort } from '@orrery/testing';
import { orreryScript } from '../support/command-user.ts';
import { Explorer, operatorsDirectory, quorum, stepsOf } from './explorer.ts';

jest.setTimeout(600_000);

// Only an inherited variable names it, and the pod has a temporary directory of its own.
const templates = join(tmpdir(), `orrery-templates-${randomUUID()}`);
const user = new Explorer([`TEMPLATES=${templates}`]);
cpSync(join(operatorsDirectory, 'charted'), user.home, { recursive: true });
cpSync(join(operatorsDirectory, 'quorum/config'), join(user.home, 'config'), { recursive: true });
beforeAll(() => {
  mkdirSync(templates);
  writeFileSync(join(templates, 'signature'), 'Regards');
});
afterEach(() => expect(user.leftovers).toEqual([]));
afterAll(() => user.leave().finally(() => rmSync(templates, { recursive: true })));

const memo = { apiVersion: 'example.com/v2', kind: 'Memo', metadata: { name: 'hello' }, spec: { body: 'converted' } };
const data = JSON.stringify({ text: 'converted', goCache: join(user.home, '.cache/go-build'), signature: 'Regards' });
const memos = stepsOf(
  memo,
  `objects["ConfigMap memos-system/hello"].data == ${data} && !objects.exists(key, key.startsWith("Pod "))`,
);

it('restarts the operator of a chart in parallel trials, and does not compare its own pod and certificate', async () => {
  const flags = [
    '--deploy',
    'chart',
    '--run-mode',
    'namespaces',
    '--jobs',
    '2',
    '--only',
    'restart',
    '--inherit-env',
    'TEMPLATES',
  ];
  const report = await user.report(memos, ...flags, '--', './manager.mjs');
  expect(report).toMatchObject({ findings: [], unconfirmed: [], faults: { restart: 2 }, exitCode: 0 });
  expect(report.stderr).toContain('runs as the container manager of Deployment memos-system/memos, from chart');
  expect(report.stderr).not.toContain('one at a time');
});

it("reports a crash in plain mode, where the user's flag replaces the pod's [long]", async () => {
  writeFileSync(join(user.home, 'my values.yaml'), `port: ${await freePort()}`);
  const flags = [
    '--deploy',
    'chart',
    '--values',
    'my values.yaml',
    '--run-mode',
    'plain',
    '--inherit-env=TEMPLATES',
    '--only',
    'kill-after-write',
  ];
  const { findings, stderr } = await user.report(
    memos,
    ...flags,
    '--',
    './manager.mjs',
    '--rotate=never',
    '--bug=crash',
  );
  expect(stderr).toContain('trials run one at a time');
  expect(findings).toMatchObject([{ headline: 'the operator exits with status 1', faults: ['kill-after-write'] }]);
  expect(findings[0]?.story).toContain('hello exists already');
  expect(findings[0]?.story).toContain("--deploy chart --values 'my values.yaml' --run-mode plain");
});

it('chooses config/default, and tries the host if the operator does not start there [long]', async () => {
  writeFileSync(join(user.home, 'failing'), '#!/bin/sh\necho "$# arguments"; exit 3\n', { mode: 0o755 });
  const { stderr, exitCode } = await user.explore(stepsOf(quorum), '--', './failing').ended;
  expect(stderr).toMatch(/trying the host.*3 arguments.*does not start.*0 arguments/s);
  expect(exitCode).toBe(2);
});

it('runs on the host where neither kustomize nor kubectl is installed [long]', async () => {
  writeFileSync(join(user.home, 'quorum.yaml'), JSON.stringify(stepsOf(quorum)));
  const command = [
    process.execPath,
    orreryScript,
    'explore',
    '--steps',
    'quorum.yaml',
    '--jobs',
    '1',
    '--',
    '/bin/false',
  ];
  const { stdout, stderr } = await user.start('env', `PATH=${user.home}`, ...command).ended;
  expect(stdout).toContain('config/default: needs kustomize or kubectl');
  expect(stderr).toContain('/bin/false exits with status 1');
});

it.each([
  [
    ['--deploy', 'chart', '--set', 'secret=absent'],
    /pod of Deployment memos-system\/memos does not run\n.*Secret absent does not exist/,
  ],
  [['--deploy', 'chart', '--set', 'secret='], /helm template chart fails: .*name the Secret/],
  [['--deploy', 'none', '--set', 'a=b'], 'takes no --set'],
])('says why %j cannot be deployed [long]', async (flags, message) => {
  const { stderr, exitCode } = await user.explore(memos, ...flags, '--', './manager.mjs').ended;
  expect(stderr).toMatch(message);
  expect(exitCode).toBe(2);
});
