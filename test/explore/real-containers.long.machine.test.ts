/** @needs slirp4netns, newuidmap, setpriv */
import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import type { ExploreReport } from '@orrery/explore';
import { RootlessMachine } from '../node/rootless/rootless-machine.ts';
import { orreryScript } from '../support/command-user.ts';
import { create, operatorsDirectory } from './explorer.ts';

jest.setTimeout(300_000);

const machine = new RootlessMachine();

beforeAll(async () => {
  await machine.start();
  await machine.shell('mkdir tmp');
  for (const name of ['caller', 'crd.yaml', 'note.yaml'])
    cpSync(join(operatorsDirectory, name), join(machine.folder, name), { recursive: true });
  // A volume that an earlier trial has left would have this text twice.
  const check = 'objects["Note default/hello"].status.text == "served by 1000"';
  const steps = { manifests: ['crd.yaml'], nodes: 1, env: { IMAGE: machine.image() }, steps: [{ ...create, check }] };
  writeFileSync(join(machine.folder, 'steps.yaml'), JSON.stringify(steps));
});
afterAll(() => machine.remove());

function explore(...flags: string[]) {
  const orrery = ['env', `TMPDIR=${machine.folder}/tmp`, process.execPath, orreryScript];
  const operator = [process.execPath, 'caller/manager.mjs'];
  return machine.run([...orrery, 'explore', '--steps=steps.yaml', ...flags, '--', ...operator], '', 280_000);
}

it('finds the bug of an operator that connects to its real pod, without root, and leaves nothing behind', async () => {
  const before = await machine.state();
  const { stdout, stderr, exitCode } = await explore(
    ...['--containers=runc', '--deploy=caller/deployment.yaml', '--only=kill-after-write', '--fail-fast'],
    ...['--requeue-wait=1s', '--jobs=1', '--json'],
  );

  expect({ exitCode, stderr }).toEqual({ exitCode: 1, stderr: expect.stringContaining('--containers runc') });
  const { findings }: ExploreReport = JSON.parse(stdout);
  expect(findings.map(({ faults }) => faults)).toEqual([['kill-after-write']]);
  const downloads = machine.registry.requests.filter((request) => /^GET .*(blob|layer)/.test(request));
  expect(downloads).not.toEqual([]);
  expect(downloads).toEqual([...new Set(downloads)]);
  expect(readdirSync(join(machine.folder, 'tmp')).filter((name) => name !== 'node-compile-cache')).toEqual([]);
  expect(await machine.shell('ps -eo args | grep "$HOME/[t]mp" || true')).toBe('');
  expect(await machine.state()).toBe(before);
});

it.each([
  [['--containers=runc', '--run-mode=plain'], 'cannot be combined with --containers runc'],
  [['--image-archive=a.tar'], '--image-archive needs --containers runc'],
])('rejects %j', async (flags, message) => {
  expect(await explore(...flags)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
});

it('names what the host lacks', async () => {
  await machine.asRoot('chmod 600 /dev/net/tun');
  const outcome = await explore('--containers=runc').finally(() => machine.asRoot('chmod 666 /dev/net/tun'));
  expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('cannot open /dev/net/tun') });
});
