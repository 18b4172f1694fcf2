/**
 * @needs nats-server
 */
import { readFileSync, writeFileSync } from 'node:fs';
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

it('tells a failed cell, an inconclusive one and a sweep that could not run apart, in its exit code and in JUnit', async () => {
  const metadata = { name: 'late' };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [{ name: 'main', image: 'nginx' }] } };
  const probes = [{ kind: 'object', resource: 'pod', name: 'late', condition: 'PodScheduled', within: '1s' }];
  const spec = { question: 'Is it scheduled at once?', changes: [{ apply: pod }], probes };
  writeFileSync(join(user.home, 'my pod.yaml'), JSON.stringify({ metadata, spec }));
  const run = async (...args: string[]) => {
    const junit = `${args[0]}.xml`;
    const { exitCode, stdout } = await sweep(...args, '--with=my pod.yaml', '--duration=3s', `--junit=${junit}`).ended;
    return { exitCode, stdout, junit: readFileSync(join(user.home, junit), 'utf8') };
  };
  const failed = await run('scheduler', '--faults=partition');
  // On a busy host, a missed time limit proves nothing.
  const isBusy = failed.stdout.includes('too busy');
  expect(failed.exitCode).toBe(isBusy ? 3 : 1);
  expect(failed.stdout).toContain('"pod/late: PodScheduled" did not come true within 1s after the last change');
  expect(failed.stdout).toContain("orrery chaos sweep scheduler --faults partition --with 'my pod.yaml' --duration 3s");
  expect(failed.junit).toMatch(new RegExp(`name="partition scheduler"[^>]*><${isBusy ? 'error' : 'failure'} `));
  for (const probe of probes) probe.within = '1m';
  writeFileSync(join(user.home, 'my pod.yaml'), JSON.stringify({ metadata, spec }));
  const [unstruck, unknown] = await Promise.all([run('user=nobody', '--faults=api-error'), run('schedular')]);
  expect(unstruck).toMatchObject({ exitCode: 3, junit: expect.stringContaining('nothing to strike') });
  expect(unknown).toMatchObject({ exitCode: 2, junit: expect.stringContaining('there is no service') });
});

it('ends its fault on Ctrl-C, and reports the cells so far [long]', async () => {
  const running = sweep('scheduler', '--faults=memory,partition,delay', '--duration=1s', `--report=${report}`);
  await running.prints(/1\/3 memory scheduler-1: 1 struck/);
  const { exitCode, stdout, stderr } = await running.stop('SIGINT');
  expect([exitCode, stderr]).toEqual([3, expect.stringContaining('ended early: it was interrupted')]);
  expect(stdout).toMatch(/[12] of 3 cells ran.* Not measured: DNS, Ingress\./);
  expect(readFileSync(report, 'utf8')).toContain('not run');
  expect(JSON.parse(await user.orrery('chaos', 'list', '--json')).faults).toEqual([]);
});
