/** @needs kubectl, tc */
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { eventually } from '../../support/eventually.ts';
import { succeeded, withoutAddOns } from '../../support/orrery-command.ts';
import { retried, TestMachine, unanswered } from '../../support/test-machine.ts';
import { webPod } from '../../support/web.fixture.ts';

jest.setTimeout(180_000);

const machine = new TestMachine();
const addresses = { server: '', other: '' };
const get = (address: string) => `timeout 10 wget -qO /dev/null ${address}`;
const resolves = 'nslookup server.default.svc.cluster.local';
const ofFault = (verb: string, ...args: string[]) => machine.kubectl(verb, 'faults.control.orrery.dev', ...args);

/** Runs `check` while the fault is active; it has been reverted when this resolves. */
async function during<T>(spec: object, check: () => Promise<T>): Promise<T> {
  const fault = { apiVersion: 'control.orrery.dev/v1', kind: 'Fault', metadata: { name: 'test' } };
  const object = JSON.stringify({ ...fault, spec: { duration: '2m', ...spec } });
  succeeded(await machine.run(['kubectl', 'create', '--validate=false', '-f', '-'], object));
  return check().finally(() => ofFault('delete', 'test', '--wait=false'));
}

beforeAll(async () => {
  await machine.start();
  await machine.up('--control-api=on', '--processes', ...withoutAddOns('metrics-server'));
  await machine.apply(...['server', 'other', 'client'].map((name) => webPod(name, 'node-1')));
  await machine.kubectl('wait', '--for=condition=Ready', 'pods', '--all', '--timeout=60s');
  await machine.kubectl('expose', 'pod', 'server', '--port=80', '--target-port=8080');
  for (const name of ['server', 'other'] as const)
    addresses[name] = `${await machine.kubectl('get', 'pod', name, '-ojsonpath={.status.podIP}')}:8080`;
  await machine.inPod('client', retried(get('server')));
});
afterAll(() => machine.remove());

describe('a fault of real pods [ordered]', () => {
  it('cut isolates a pod, but for loopback', async () => {
    await during({ kind: 'cut', pod: 'server' }, async () => {
      await machine.inPod('client', `${unanswered(addresses.server)} || exit 1; ${get(addresses.other)}`);
      await machine.inPod('server', `${unanswered(addresses.other)} || exit 1; ${get('127.0.0.1:8080')}`);
    });
    expect(await machine.inPod('client', `${get(addresses.server)}; echo reached`)).toBe('reached');
  });

  it('cut with a peer partitions two pods, also through a Service', async () => {
    await during({ kind: 'cut', pod: 'client', peer: 'app=server', direction: 'out' }, async () => {
      await machine.inPod('client', `${unanswered('server')} || exit 1; ${get(addresses.other)}`);
      await machine.inPod('other', get('server'));
    });
    expect(await machine.inPod('client', `${get('server')}; echo reached`)).toBe('reached');
  });

  it('lose drops its share of the packets', async () => {
    const ping = `ping -qc 200 -i 0.002 -W 1 ${addresses.server.replace(':8080', '')}`;
    const loss = async () => Number(/(\d+)% packet loss/.exec(await inNetworkOfClient(`busybox ${ping}`))?.[1]);
    const share = await during({ kind: 'lose', pod: 'server', direction: 'in', rate: 0.5 }, loss);
    expect([share > 25, share < 75, await loss()]).toEqual([true, true, 0]);
  });

  it('delay holds packets back, or names the kernel module that it lacks', async () => {
    const hasNetem = (await machine.run(['unshare', '--net', 'tc', 'qdisc', 'add', 'dev', 'lo', 'root', 'netem']))
      .exitCode;
    const delayed = during({ kind: 'delay', pod: 'server', delay: '3s' }, () =>
      machine.inPod('client', `${unanswered(addresses.server)} || exit 1; echo late`),
    );
    if (hasNetem === 0) expect(await delayed).toBe('late');
    else await expect(delayed).rejects.toThrow("delay needs the kernel's sch_netem");
    await machine.inPod('client', get(addresses.server));
  });

  it('dns-error fails lookups only', async () => {
    await during({ kind: 'dns-error', pod: 'client' }, () =>
      machine.inPod('client', `if ${resolves}; then exit 1; fi; ${get(addresses.server)}`),
    );
    expect(await machine.inPod('client', resolves)).toContain('Name:');
  });

  const cgroupFigure = async (v2: string, v1: string) =>
    Number(await machine.inPod('other', `cd /sys/fs/cgroup; { ${v2} || ${v1}; } 2>/dev/null`));

  it("memory counts as the container's", async () => {
    const megabytes = async () =>
      (await cgroupFigure('cat memory.current', 'cat memory/memory.usage_in_bytes')) / 2 ** 20;
    await during({ kind: 'memory', pod: 'other', megabytes: 100 }, () =>
      eventually('the memory is used', async () => (await megabytes()) > 100),
    );
    expect(await megabytes()).toBeLessThan(50);
  });

  it("cpu counts as the container's, and ends with it", async () => {
    const microseconds = () =>
      cgroupFigure("awk '/usage_usec/ { print $2 }' cpu.stat", 'expr $(cat cpuacct/cpuacct.usage) / 1000');
    const hogs = () => machine.shell("pgrep -cf '[g]lobalThis.ballast' || true");
    const before = await microseconds();
    await during({ kind: 'cpu', pod: 'other' }, async () => {
      const pid = await machine.shell("pgrep -f '[g]lobalThis.ballast'");
      const id = (await machine.kubectl('get', 'pod', 'other', '-ojsonpath={..containerID}')).replace(/.*\//, '');
      expect(await machine.shell(`cat /proc/${pid}/cgroup`)).toMatch(new RegExp(`(cpu|cpuacct|0:):.*${id}`));
      await eventually('CPU time is used', async () => (await microseconds()) > before + 500_000);
      await machine.kubectl('delete', 'pod', 'other', '--now');
      await eventually('the process has exited', async () => (await hogs()) === '0');
    });
  });

  it('is reverted when the runtime is killed', async () => {
    await during({ kind: 'cut', pod: 'server' }, async () => {
      succeeded(await machine.orrery('kill', 'container-runtime-node-1'));
      expect(await machine.fetch(addresses.server)).toContain('server');
    });
  });
});

/** The pod's own user may not send pings. */
async function inNetworkOfClient(command: string): Promise<string> {
  const id = (await machine.kubectl('get', 'pod', 'client', '-ojsonpath={..containerID}')).replace(/.*\//, '');
  return machine.shell(
    `nsenter --net --target "$(cat "$1")" ${command} || true`,
    `${machine.data}/nodes/node-1/runtime/containers/${id}/pid`,
  );
}
