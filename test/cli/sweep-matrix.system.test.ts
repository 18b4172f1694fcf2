/**
 * @needs nats-server
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import type { Matrix } from '@orrery/chaos';
import { orreryScript, User } from '../support/command-user.ts';

jest.setTimeout(240_000);

const user = new User();
const report = join(user.home, 'matrix.html');
const sweep = (...args: string[]) => user.start(orreryScript, 'chaos', 'sweep', ...args);

beforeAll(() => {
  const without = 'volume-provisioner,log-collector,recorder,dashboard,ingress-controller,cloud-controller-manager';
  return user.orrery('up', '--processes', '--containers=simulated', '--port=0', `--without=${without}`);
});
afterAll(() => user.leave());

it('measures the stop behind a frozen scheduler, which why names', async () => {
  const { exitCode, stdout } = await sweep('scheduler', '--faults=freeze', '--json', `--report=${report}`).ended;
  const { cells }: Matrix = JSON.parse(stdout);
  expect(cells).toMatchObject([
    {
      instance: 'scheduler-1',
      outcome: 'noticed',
      stops: { dns: null, ingress: null },
      lost: 'no',
      naming: { state: 'named', sentence: expect.stringContaining('scheduler-1') },
    },
  ]);
  expect(cells[0]?.stops.scheduling).toBeGreaterThan(0);
  expect(readFileSync(report, 'utf8')).toContain('href="#scheduler.freeze"');
  expect(exitCode).toBe(0);
});

it('ends its fault on Ctrl-C, and reports the cells so far [long]', async () => {
  const running = sweep('scheduler', '--faults=memory,partition,delay', '--duration=1s', `--report=${report}`);
  await running.prints(/1\/3 memory scheduler-1: 1 struck/);
  const { exitCode, stdout, stderr } = await running.stop('SIGINT');
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining('ended early: it was interrupted')]);
  expect(stdout).toMatch(/[12] of 3 cells ran.* Not measured: DNS, Ingress\./);
  expect(readFileSync(report, 'utf8')).toContain('not run');
  expect(JSON.parse(await user.orrery('chaos', 'list', '--json')).faults).toEqual([]);
});
