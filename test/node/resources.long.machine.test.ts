import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { clusterLayout } from '@orrery/cluster';
import { unixPluginSockets } from '@orrery/grpc/plugins';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { DonglePlugin, dongle } from './device-plugin.fixture.ts';

jest.setTimeout(180_000);

const machine = new TestMachine();
const folder = clusterLayout(machine.data).node('node-1').pods;
const file = `${machine.data}.json`;
const plugin = new DonglePlugin(unixPluginSockets, folder);

beforeAll(async () => {
  await machine.start();
  writeFileSync(file, JSON.stringify({ cpuManagerPolicy: 'static', kubeReserved: { cpu: '100m' }, podPidsLimit: 200 }));
  await machine.up('--kubelet-config', file);
});
afterAll(async () => {
  await plugin.stop();
  await machine.remove();
});

async function run(name: string, container: object, spec: object = {}): Promise<void> {
  const containers = [{ name: 'c', image: 'orrery.local/hello:1', command: ['sleep', '600'], ...container }];
  await machine.apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { terminationGracePeriodSeconds: 0, containers, ...spec },
  });
  await until(name, 'phase', 'Running');
}

const until = (name: string, field: string, value: string) =>
  machine.shell(retried(`[ "$("$1" get pod ${name} -o jsonpath={.status.${field}})" = ${value} ]`), kubectlPath());

it('gives a pod and its class their weights and limits, and changes them in place', async () => {
  const size = (cpu: string, memory: string) => ({ resources: { requests: { cpu }, limits: { memory } } });
  await run('sized', size('250m', '64Mi'));
  const path = '/api/v1/namespaces/default/pods/sized/resize';
  const pod = JSON.parse(await machine.kubectl('get', '--raw', path));
  Object.assign(pod.spec.containers[0], size('500m', '128Mi'));
  pod.metadata.resourceVersion = '';
  writeFileSync(file, JSON.stringify(pod));
  await machine.kubectl('replace', '--raw', path, '-f', file);
  await until('sized', 'resources.limits.memory', '128Mi');
  const cgroups = (await machine.shell(`find /sys/fs/cgroup -name pod${pod.metadata.uid} || true`))
    .split('\n')
    .map((path) => machine.hostPath(path));
  const textOf = (...names: string[]) =>
    readFileSync(
      cgroups.flatMap((cgroup) => names.map((name) => `${cgroup}/${name}`)).find(existsSync) ?? '',
      'utf8',
    ).trim();
  expect(textOf('memory.limit_in_bytes', 'memory.max')).toBe(`${128 * 1024 ** 2}`);
  expect(textOf('pids.max')).toBe('200');
  for (const level of ['.', '..']) expect(textOf(`${level}/cpu.shares`, `${level}/cpu.weight`)).toMatch(/^(512|20)$/);
  await machine.kubectl('delete', 'pod/sized', '--grace-period=1');
  expect(cgroups.filter(existsSync)).toEqual([]);
});

it('takes a CPU from the other pods for one that is to have its own [long]', async () => {
  const cpus = 'grep Cpus_allowed_list /proc/1/status | cut -f2';
  await run('sharing', {});
  const all = await machine.inPod('sharing', cpus);
  await run('pinned', { resources: { limits: { cpu: '1', memory: '64Mi' } } });
  expect(await machine.inPod('pinned', cpus)).toMatch(/^\d+$/);
  await machine.inPod('sharing', retried(`[ $(${cpus}) != ${all} ]`));
  await machine.kubectl('delete', 'pod/pinned');
  await machine.inPod('sharing', retried(`[ $(${cpus}) = ${all} ]`));
});

it("puts a plugin's device into a container", async () => {
  await plugin.serve();
  await machine.shell(retried('[ -S "$1" ]'), `${folder}/device-plugins/kubelet.sock`);
  await plugin.register();
  await run('user', { resources: { limits: { [dongle]: '1' } } });
  expect(await machine.inPod('user', 'echo $DONGLES $(head -c 3 /dev/dongle | wc -c)')).toBe('b 3');
});

it('evicts a pod whose emptyDir has outgrown its limit [long]', async () => {
  await run(
    'writer',
    { volumeMounts: [{ name: 'v', mountPath: '/v' }] },
    { volumes: [{ name: 'v', emptyDir: { sizeLimit: '1Mi' } }] },
  );
  await machine.inPod('writer', 'head -c 2000000 /dev/urandom > /v/file');
  await until('writer', 'reason', 'Evicted');
});

it('holds back a container that writes faster than its log, until all is logged', async () => {
  const script = 'yes "GET /orders/17 200 0.004 s, an access log" | head -n 5000000; sleep 600';
  await run('chatty', { command: ['sh', '-c', script] });
  const peakOf = `peak=0; cd "$1"/nodes/node-1/runtime/containers
    until grep -qs '^210000000 ' */offsets; do
      now=$(du -k */stdout | sort -n | tail -1 | cut -f1)
      [ "$now" -le $peak ] || peak=$now
    done
    echo $peak`;
  expect(Number(await machine.shell(peakOf, machine.data))).toBeLessThan(64 * 1024);
});
