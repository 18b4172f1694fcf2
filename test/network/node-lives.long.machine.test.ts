import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { webPod, webService } from '../support/web.fixture.ts';

jest.setTimeout(240_000);

const machine = new TestMachine();
let untouched: string;

beforeAll(async () => {
  await machine.start();
  untouched = await machine.state();
});
afterAll(() => machine.remove());

function killLauncher(): void {
  const { launcher } = JSON.parse(readFileSync(join(machine.data, 'run/processes.json'), 'utf8'));
  process.kill(launcher.processId, 'SIGKILL');
}

/** The machine reaches the service of `one`, and `one` reaches the service of `target` by its name. */
async function expectTraffic(target: 'one' | 'two'): Promise<void> {
  for (const address of ['10.96.0.81', '10.243.1.1']) expect(await machine.fetch(`http://${address}/`)).toBe('one');
  expect(await machine.inPod('one', retried(`wget -qO- ${target}.default`))).toBe(target);
}

describe('a cluster of real nodes, through its life', () => {
  it('does not start where the machine uses its addresses', async () => {
    await machine.shell('ip route add 10.244.7.0/24 dev lo');
    await expect(machine.up('--nodes', '3')).rejects.toThrow('this host routes 10.244.7.0/24 to lo');
    await machine.shell('ip route del 10.244.7.0/24');
    expect(await machine.state()).toBe(untouched);
  });

  it('starts with three nodes', async () => {
    await machine.up('--nodes', '3');
    await machine.apply(
      webPod('one', 'node-1'),
      webPod('two', 'node-2'),
      webService('one', 'one', 81, { type: 'LoadBalancer' }),
      webService('two', 'two', 82),
    );
    await expectTraffic('two');
  });

  it.each(['1', '2'])('is named to a second cluster of %s, whose end takes nothing from it', async (nodes) => {
    const other = ['--data', join(machine.data, '../other')];
    await expect(machine.up(...other, '--nodes', nodes, '--port', '7443')).rejects.toThrow(
      `taken by the cluster in ${machine.data}`,
    );
    succeeded(await machine.orrery('down', ...other));
    await expectTraffic('two');
  });

  it('keeps its pods when it is killed and started again', async () => {
    await machine.inPod('two', 'echo kept > /note');
    killLauncher();
    expect(await machine.fetch('http://10.96.0.82/')).toBe('two');
    await machine.up('--nodes', '3');
    expect(await machine.inPod('two', 'cat /note')).toBe('kept');
    await expectTraffic('two');
  });

  it('leaves nothing when it is killed and taken down', async () => {
    killLauncher();
    succeeded(await machine.orrery('down'));
    expect(await machine.state()).toBe(untouched);
  });

  it('comes back from its folder, with each service a process', async () => {
    await machine.up('--nodes', '2', '--processes');
    await expectTraffic('two');
    succeeded(await machine.orrery('stop', 'kubelet-node-2'));
    succeeded(await machine.orrery('start', 'kubelet-node-2'));
    expect(await machine.kubectl('logs', '--tail=1', 'two')).toBe('two');
  });

  it('goes on with one node after a kill, and leaves nothing of either form', async () => {
    killLauncher();
    await machine.up('--reset', 'all');
    await expectTraffic('one');
    succeeded(await machine.orrery('down'));
    expect(await machine.state()).toBe(untouched);
  });
});
