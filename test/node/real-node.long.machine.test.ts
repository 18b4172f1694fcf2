import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { checkBuiltInPolicies, closedPolicy } from '../support/built-in-policies.fixture.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { repository, succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { webPod } from '../support/web.fixture.ts';
import { claim, claimed, podWith } from './volumes/volume-objects.ts';

const machine = new TestMachine();

beforeAll(async () => {
  await machine.start();
  await machine.up();
  // The kernel may reclaim the file's pages at any time, so the loop reads them again.
  const script =
    'dd if=/dev/zero of=/tmp/file bs=1M count=4; ping -c 1 10.244.0.1 & while :; do cat /tmp/file >/dev/null; done';
  const container = {
    name: 'busy',
    image: 'orrery.local/hello:1',
    command: ['sh', '-c', script],
    resources: { limits: { cpu: '50m' } },
  };
  const spec = { terminationGracePeriodSeconds: 0, containers: [container] };
  await machine.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'busy' }, spec });
});
afterAll(() => machine.remove());

it("reports a real container's CPU throttling, page cache and packets", async () => {
  const metrics = '"$1" get --raw /api/v1/nodes/node-1/proxy/metrics/cadvisor';
  // The limit throttles runc's own start too.
  await machine.kubectl('wait', '--for=condition=Ready', 'pod/busy', '--timeout=90s');
  for (const name of ['cpu_cfs_throttled_periods_total', 'memory_cache', 'network_transmit_packets_total']) {
    const awaited = retried(`${metrics} | grep '^container_${name}{.*pod="busy".*} [1-9]'`);
    await machine.shell(`(${awaited}) || { echo no ${name}; ${metrics} | grep busy; exit 1; }`, kubectlPath());
  }
  const text = await machine.shell(metrics, kubectlPath());
  expect(text).toMatch(/^container_cpu_cfs_periods_total\{container="busy",.*\} [1-9]/m);
  expect(text).toMatch(/^container_memory_swap\{container="busy",.*\} \d/m);
});

it('shows the services of a real node as mirror pods with logs, and leaves them out of the metrics API', async () => {
  await machine.kubectl('-n', 'kube-system', 'wait', '--for=condition=Ready', 'pod/kube-proxy-node-1', 'pod/dns-1');
  expect(await machine.kubectl('-n', 'kube-system', 'logs', 'kube-proxy-node-1')).toContain(
    '"unit":"kube-proxy-node-1"',
  );
  const pods = await machine.shell(retried('"$1" top pods -A | grep -B9 -A9 busy'), kubectlPath());
  expect(pods).not.toContain('kube-system');
});

describe('streaming sessions', () => {
  const cat = (name: string, more: object) =>
    webPod(name, 'node-1', { restartPolicy: 'Never' }, { ...catInput, ...more });
  const catInput = { command: ['sh', '-c', 'cat; echo closed'], stdin: true, readinessProbe: undefined };
  const kubectl = (webSockets: boolean, args: string[], input = '') =>
    machine.run(['env', `KUBECTL_REMOTE_COMMAND_WEBSOCKETS=${webSockets}`, kubectlPath(), ...args], input);

  beforeAll(async () => {
    await machine.apply(cat('open', {}), cat('once', { stdinOnce: true }));
    await machine.kubectl('wait', '--for=condition=Ready', 'pod/open', 'pod/once', '--timeout=90s');
  });

  it('end with the input of `attach -i`, and leave stdin open for the next client', async () => {
    succeeded(await kubectl(true, ['attach', '-i', 'open'], 'hi\n'));
    succeeded(await kubectl(false, ['attach', '-i', 'open'], 'again\n'));
    await machine.shell(retried('"$1" logs open | grep again'), kubectlPath());
    expect(await machine.kubectl('logs', 'open')).toBe('hi\nagain');
  });

  it('wait for the last output of a container with stdinOnce', async () => {
    expect(succeeded(await kubectl(true, ['attach', '-i', 'once'], 'hi\n'))).toBe('hi\nclosed\n');
  });

  it.each([
    ['WebSocket', true, ['x'.repeat(17_000)]],
    ['SPDY', false, ['x'.repeat(17_000)]],
    ['WebSocket, where the API server escapes more than kubectl', true, Array(5).fill('~'.repeat(100_000))],
  ])('take a long exec command over %s [long]', async (_, webSockets, words) => {
    expect(succeeded(await kubectl(webSockets, ['exec', 'open', '--', 'echo', ...words]))).toBe(`${words.join(' ')}\n`);
  });

  it('refuse an exec command past 1 MiB with the reason', async () => {
    const { stderr } = await kubectl(true, ['exec', 'open', '--', 'echo', ...Array(12).fill('x'.repeat(100_000))]);
    expect(stderr.slice(-200)).toContain("the request's URL and headers exceed 1048576 bytes");
  });
});

it("keeps the host's files from a pod that empties its hostPath, and names the flags that mount them", async () => {
  const path = await machine.shell('mkdir -p ~/mine ~/typed; touch ~/mine/file; realpath ~');
  const using = (name: string, type: string) => podWith(name, { hostPath: { path: `${path}/${name}`, type } });
  await machine.apply(using('mine', 'DirectoryOrCreate'), using('typed', 'Directory'));
  await machine.kubectl('wait', '--for=condition=Ready', 'pod/mine', '--timeout=90s');
  expect(await machine.inPod('mine', 'rm -f /data/*; touch /data/rows; ls /data')).toBe('rows');
  expect(await machine.shell('ls ~/mine')).toBe('file');
  expect(await machine.shell(retried('"$1" events --for pod/typed | grep FailedMount'), kubectlPath())).toContain(
    `--node-mount ${path}/typed:${path}/typed or --host-paths host`,
  );
});

it('keeps a pod pending whose local block volume is a folder [long]', async () => {
  const volumeMode = 'Block';
  const onNode = { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] };
  const spec = {
    volumeMode,
    local: { path: '/mnt' },
    capacity: { storage: '1Gi' },
    accessModes: ['ReadWriteOnce'],
    nodeAffinity: { required: { nodeSelectorTerms: [onNode] } },
  };
  const asDevice = { volumeMounts: [], volumeDevices: [{ name: 'data', devicePath: '/dev/data' }] };
  await machine.apply(
    { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'folder' }, spec },
    claim('raw', { volumeMode, storageClassName: '', volumeName: 'folder' }),
    podWith('raw', claimed('raw'), {}, asDevice),
  );
  expect(await machine.shell(retried('"$1" events --for pod/raw | grep FailedMapVolume'), kubectlPath())).toContain(
    `MapVolume.MapBlockVolume failed for volume "folder" : path "/mnt" is not a block device`,
  );
  expect(await machine.kubectl('get', 'pod', 'raw', '-o', 'jsonpath={.status.phase}')).toBe('Pending');
});

it('applies NetworkPolicies to cluster DNS and the ingress controller, but not to probes [long]', async () => {
  await machine.kubectl('create', 'namespace', 'shop');
  await machine.apply(closedPolicy('shop'));
  await machine.kubectl('-n', 'shop', 'apply', '-f', `${repository}/k8s-manifests/examples/hello.yaml`);
  await machine.kubectl('-n', 'shop', 'rollout', 'status', 'deployment/hello', '--timeout=90s');
  await checkBuiltInPolicies(machine, { namespace: 'shop', pod: 'deploy/hello', ingress: 'hello' });
  expect(await machine.kubectl('-n', 'kube-system', 'get', 'pods', '-l', 'k8s-app=kube-dns', '-o', 'name')).toBe(
    'pod/dns-1',
  );
});
