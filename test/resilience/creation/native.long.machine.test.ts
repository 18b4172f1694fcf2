/** @needs go, mkfs.ext4, losetup, perl */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { isLong } from '../../../tools/test/variations.ts';
import type { Host } from '../../hosts/harness/host.ts';
import { HostNetwork } from '../../hosts/harness/host-network.ts';
import { retried } from '../../support/test-machine.ts';
import { failuresAtSteps, type Way } from './each-step.ts';

// The long tier tries every step, and CI only one.
jest.setTimeout(isLong() ? 3_600_000 : 600_000);

const network = new HostNetwork(2);
const [server, host] = [network.host(1), network.host(2)];
const small = ['--containers', 'simulated', '--bus', 'memory'];
const hasObject = 'kubectl --kubeconfig ~/.local/state/orrery/new/kubeconfig get configmap kept';
const removeNew = () => host.shell('orrery down new --remove');

beforeAll(async () => {
  await network.start();
  await host.shell(`orrery up old ${small.join(' ')}; export KUBECONFIG=~/.local/state/orrery/old/kubeconfig
    kubectl create configmap kept; kubectl get configmap kept -o json > dump.json
    orrery snapshot save saved --name old; orrery snapshot export saved saved.orrery --name old
    orrery backup backup --name old; orrery down old; sync -f .`);
}, 900_000);
afterAll(() => network.remove());

async function reboot(machine: Host): Promise<void> {
  await machine.cutPower();
  await machine.boot();
}

function named(args: string[], check: string): () => Promise<Way> {
  return async () => ({ machine: host, args, check: () => host.shell(check), remove: removeNew });
}

async function joining(...flags: string[]): Promise<Way> {
  await server.shell('[ -e .orrery ] || orrery up --node-ip "$1"', server.address);
  const args = (await server.shell('orrery token create --ttl 2h "$@"', ...flags)).split(' ').slice(1);
  const check = async () => {
    await server.kubectl('wait', '--for=condition=Ready', `node/${host.nodeName}`);
    await server.shell(`(${retried('orrery status --check > /dev/null 2>&1')}) || orrery status --check`);
  };
  const remove = async () => {
    await server.shell('orrery host remove "$1"', host.nodeName);
    await host.shell('orrery down --remove');
  };
  return { machine: host, args, check, remove };
}

const ways: Record<string, () => Promise<Way>> = {
  up: named(['up', 'new'], 'orrery status new --check'),
  fork: named(['fork', 'new', '--name', 'old', '--snapshot', 'saved'], hasObject),
  import: named(['import', 'new', 'dump.json'], hasObject),
  'up --from': named(['up', 'new', '--from', 'saved.orrery'], hasObject),
  restore: named(['restore', 'backup', '--name', 'new'], `orrery up new; ${hasObject}`),
  join: () => joining(),
  'join --control-plane': () => joining('--control-plane'),
};

describe.each(Object.entries(ways))('orrery %s can be repeated [1 of ways]', (_, wayOf) => {
  it('after it was killed at any step [long]', async () => {
    expect(await failuresAtSteps(await wayOf())).toEqual([]);
  });

  it('after a power cut at any step', async () => {
    const power = { disk: `${host.environment.HOME}`, reboot: () => reboot(host) };
    expect(await failuresAtSteps({ ...(await wayOf()), power })).toEqual([]);
  });
});

it('refuses to start what another way has half written, and names the command to repeat', async () => {
  const hook = `${import.meta.dirname}/crash-at-step.mjs`;
  await host.shell(
    '! CRASH_AT=4 node --import "$1" "$(readlink -f "$(command -v orrery)")" restore backup --name new',
    hook,
  );
  const { exitCode, stderr } = await host.orrery('up', 'new', ...small);
  await removeNew();
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining('has not finished; repeat orrery restore')]);
});
