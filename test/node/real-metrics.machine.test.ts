import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { kubectlPath } from '../e2e/kubectl-versions.ts';
import { eventually, TestMachine } from '../network/test-machine.ts';

jest.setTimeout(120_000);

const machine = new TestMachine();

beforeAll(async () => {
  await machine.start();
  await machine.up();
});
afterAll(() => machine.remove());

it("reports a real container's CPU throttling, page cache and packets", async () => {
  const script = 'dd if=/dev/zero of=/tmp/file bs=1M count=4; ping -c 1 10.244.0.1; while :; do :; done';
  const container = {
    name: 'busy',
    image: 'orrery.local/hello:1',
    command: ['sh', '-c', script],
    resources: { limits: { cpu: '50m' } },
  };
  const spec = { terminationGracePeriodSeconds: 0, containers: [container] };
  await machine.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'busy' }, spec });
  const metrics = '"$1" get --raw /api/v1/nodes/node-1/proxy/metrics/cadvisor';
  for (const name of ['cpu_cfs_throttled_periods_total', 'memory_cache', 'network_transmit_packets_total'])
    await machine.shell(eventually(`${metrics} | grep '^container_${name}{.*pod="busy".*} [1-9]'`), kubectlPath());
  const text = await machine.shell(metrics, kubectlPath());
  expect(text).toMatch(/^container_cpu_cfs_periods_total\{container="busy",.*\} [1-9]/m);
  expect(text).toMatch(/^container_memory_swap\{container="busy",.*\} \d/m);
});

it('shows the services of a real node as mirror pods with logs, and leaves them out of the metrics API', async () => {
  await machine.kubectl('-n', 'kube-system', 'wait', '--for=condition=Ready', 'pod/kube-proxy-node-1', 'pod/dns-1');
  expect(await machine.kubectl('-n', 'kube-system', 'logs', 'kube-proxy-node-1')).toContain(
    '"unit":"kube-proxy-node-1"',
  );
  const pods = await machine.shell(eventually('"$1" top pods -A | grep -B9 -A9 busy'), kubectlPath());
  expect(pods).not.toContain('kube-system');
});
