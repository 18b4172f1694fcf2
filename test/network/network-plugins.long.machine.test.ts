import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { webPod, webService } from '../support/web.fixture.ts';

jest.setTimeout(180_000);

let machine: TestMachine;
let untouched: string;

beforeEach(async () => {
  machine = new TestMachine();
  await machine.start();
  untouched = await machine.state();
});
afterEach(() => machine.remove());

const onNode = (node: string, script: string) =>
  machine.shell('nsenter --net="$1" sh -ec "$2"', join(machine.data, 'nodes', node, 'net'), script);

async function expectNothingLeft(): Promise<void> {
  succeeded(await machine.orrery('down'));
  expect(await machine.state()).toBe(untouched);
}

it('the built-in network carries IPv6 to services and host ports, and limits bandwidth', async () => {
  await machine.up('--nodes', '2', '--dual-stack');
  const annotations = { 'kubernetes.io/ingress-bandwidth': '3M', 'kubernetes.io/egress-bandwidth': '5M' };
  const clusterIP = 'fd00:10:96::80';
  await machine.apply(
    { ...webPod('slow', 'node-1'), metadata: { name: 'slow', annotations } },
    webPod('two', 'node-2', {}, { ports: [{ containerPort: 8086, hostPort: 9090 }] }),
    webService('web', 'two', 80, { clusterIP, ports: [{ port: 80, targetPort: 8086 }] }),
  );
  await machine.kubectl('wait', '--for=condition=Ready', 'pods', '--all', '--timeout=90s');
  expect(await machine.fetch(`http://[${clusterIP}]/`)).toBe('two');
  expect(await machine.inPod('slow', retried('wget -qO- web'))).toBe('two');
  expect(await machine.kubectl('get', '--raw', '/api/v1/namespaces/default/services/web:80/proxy/')).toBe('two');
  // Towards a node, a pod has its own node's address.
  expect(await machine.inPod('slow', 'wget -qO- [fd00:10:243::2]:9090/cgi-bin/client')).toBe('[fd00:10:243::1]');
  expect(await onNode('node-1', 'tc qdisc | grep -o "rate [^ ]*"')).toBe('rate 3Mbit\nrate 5Mbit');
  await expectNothingLeft();
  await expect(machine.up('--reset', 'dual-stack')).rejects.toThrow('was made with --dual-stack');
});

it('with --cni none a node waits for a plugin, which then connects its pods', async () => {
  await machine.up('--nodes', '2', '--cni', 'none');
  await machine.kubectl('wait', '--for=condition=Ready=False', 'node/node-1', 'node/node-2');
  const subnet = await machine.kubectl('get', 'node/node-2', '-o', 'jsonpath={.spec.podCIDR}');
  const ipam = { type: 'host-local', subnet, routes: [{ dst: '0.0.0.0/0' }], dataDir: join(machine.data, 'leases') };
  const folder = join(machine.data, 'nodes/node-2/cni');
  mkdirSync(folder, { recursive: true });
  writeFileSync(
    join(folder, '20-other.conf'),
    JSON.stringify({ cniVersion: '0.3.1', name: 'other', type: 'ptp', ipMasq: true, ipam }),
  );
  await machine.apply(webPod('two', 'node-2'), webService('web', 'two', 80));
  await machine.kubectl('wait', '--for=condition=Ready', 'node/node-2', 'pod/two', '--timeout=90s');
  expect(await machine.inPod('two', retried('wget -qO- web'))).toBe('two');
  expect(await onNode('node-2', 'ip link')).not.toContain('orrery0');
  await expectNothingLeft();
});
