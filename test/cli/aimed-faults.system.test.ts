/** @needs kubectl */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { withoutAddOns } from '../support/orrery-command.ts';

jest.setTimeout(180_000);

const user = new User();
beforeAll(() => user.orrery('up', '--bus=memory', '--port=0', ...withoutAddOns()));
afterAll(() => user.leave());

const inject = (words: string) => user.start(orreryScript, 'chaos', 'inject', ...words.split(' ')).ended;
const kubectl = (...args: string[]) => user.run('kubectl', '--kubeconfig=.orrery/kubeconfig', ...args);

it('fails for a fault that never strikes, unless --strict=false is given', async () => {
  const fault = 'lost-answer user=nobody resource=deploy/status verb=update namespace=a count=1 duration=1ms';
  const { exitCode, stdout, stderr } = await inject(fault);
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining('0 struck')]);
  expect(stderr).toContain(`the fault "${fault}" never struck`);
  expect(stderr).toContain('--strict=false');
  expect((await inject(`${fault} --strict=false`)).exitCode).toBe(0);
});

it('lists the instances for an unknown one, without waiting for the fault to begin', async () => {
  const { exitCode, stderr } = await inject('partition instance=scheduler after=1h');
  expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/no instance "scheduler"; there are .*scheduler-1/)]);
});

it('lists faults by name, and in JSON by id', async () => {
  expect(await user.orrery('chaos', 'library')).toMatch(/^partition .* cut *$/m);
  const { faults } = JSON.parse(await user.orrery('chaos', 'library', '--json'));
  expect(faults.cut).toMatchObject({ name: 'partition', about: 'no message gets through' });
});

it('ends the faults that another command has injected', async () => {
  const active = async () => JSON.parse(await user.orrery('chaos', 'list', '--json')).faults;
  const injecting = user.start(orreryScript, 'chaos', 'inject', 'partition', 'service=scheduler', 'duration=1h');
  await injecting.prints(/begins: scheduler-1/);
  expect(await active()).toHaveLength(1);
  expect(await user.orrery('chaos', 'end')).toContain('faults ended: 1');
  expect(await active()).toEqual([]);
  await injecting.stop('SIGINT');
});

it('runs an Experiment object with the controller, and writes its report', async () => {
  const controller = user.start(orreryScript, 'chaos', 'controller');
  await controller.prints(/waiting for Experiments/);
  const spec = {
    question: 'Does a slow disk lose writes?',
    faults: [{ kind: 'disk-slow', service: 'storage', delay: '10ms', duration: '1s' }],
    probes: [{ kind: 'writes' }],
  };
  const experiment = { apiVersion: 'chaos.orrery.local/v1', kind: 'Experiment', metadata: { name: 'slow' }, spec };
  writeFileSync(join(user.home, 'slow.json'), JSON.stringify(experiment));
  await kubectl('create', '--validate=false', '-f', 'slow.json');
  await controller.prints(/slow: (Passed|Failed|Inconclusive)/);
  await controller.stop('SIGINT');
  expect(await user.orrery('chaos', 'report', 'slow', 'slow.html')).toMatch(/slow\.html: passed/i);
  expect(readFileSync(join(user.home, 'slow.html'), 'utf8')).toContain(spec.question);
});

it('makes a leader step down, which it logs unless its level is silent', async () => {
  const acquiredAt = () =>
    kubectl('get', 'lease', '--namespace=kube-system', 'kube-scheduler', '-ojsonpath={.spec.acquireTime}');
  const loggedByStepDown = async (level: string) => {
    await user.orrery('log-level', 'scheduler-1', level);
    const [before, log] = [await acquiredAt(), await user.orrery('logs', 'scheduler-1')];
    await user.orrery('step-down', 'scheduler-1');
    await user.orrery('time', 'advance', '20s');
    await eventually('the Lease is acquired again', async () => (await acquiredAt()) !== before);
    return (await user.orrery('logs', 'scheduler-1')).slice(log.length);
  };
  await user.orrery('log-level', 'scheduler-1', 'silent');
  await user.orrery('settle');
  expect(await loggedByStepDown('silent')).toBe('');
  expect(await loggedByStepDown('info')).toMatch(/lead/);
});
