/** @ordered */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { retried, TestMachine } from '../support/test-machine.ts';

const machine = new TestMachine();

function pod(name: string, nodeName: string, script: string, spec: object = {}, container: object = {}) {
  const containers = [{ name: 'main', image: 'orrery.local/hello:1', command: ['sh', '-c', script], ...container }];
  const common = { nodeName, terminationGracePeriodSeconds: 0, containers };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { ...common, ...spec } };
}

/** A pod that mounts each `hostPath` as given. */
function reader(name: string, node: string, mounts: [hostPath: object, mount: object][]) {
  const volumes = mounts.map(([hostPath], at) => ({ name: `v${at}`, hostPath }));
  const volumeMounts = mounts.map(([, mount], at) => ({ name: `v${at}`, ...mount }));
  return pod(name, node, 'sleep 1000', { volumes }, { volumeMounts });
}

const hostLogs = () => machine.shell('cd /var/log; find . | sort');

beforeAll(async () => {
  await machine.start();
  await machine.shell(`mount -t tmpfs none /var/log; mkdir /var/log/journal /var/log/pods
    echo of-host | tee /var/log/journal/file /var/log/pods/file /var/log/machine-id`);
  await machine.up('--nodes', '2', '--host-paths=host');
  await machine.apply(
    pod('one', 'node-1', 'echo from-one; sleep 1000'),
    pod('two', 'node-2', 'echo from-two; sleep 1000'),
    // What Fluent Bit's chart mounts; its other two paths are outside of what this test may change.
    reader('shipper', 'node-1', [
      [{ path: '/var/log' }, { mountPath: '/var/log' }],
      [{ path: `${machine.data}/docker/containers` }, { mountPath: '/var/lib/docker/containers', readOnly: true }],
      [
        { path: '/var/log/machine-id', type: 'File' },
        { mountPath: '/etc/machine-id', readOnly: true },
      ],
    ]),
    reader('parts', 'node-2', [
      [{ path: '/var/log/' }, { mountPath: '/host/log', readOnly: true }],
      [{ path: '/var/log' }, { mountPath: '/var/log/pods', subPath: 'pods' }],
      [{ path: '/var/log/containers', type: 'Directory' }, { mountPath: '/var/log/containers' }],
      [{ path: '/var/log/journal' }, { mountPath: '/journal' }],
      [{ path: '/var/log/positions', type: 'DirectoryOrCreate' }, { mountPath: '/positions' }],
    ]),
  );
  await machine.kubectl('wait', '--for=condition=Ready', 'pod', '--all', '--timeout=90s');
});
afterAll(() => machine.remove());

it("shows a log shipper its own node's containers, under upstream's names", async () => {
  const path = '{.metadata.uid} {.status.containerStatuses[0].containerID}';
  const [uid, id] = (await machine.kubectl('get', 'pod', 'one', '-o', `jsonpath=${path}`)).split(/ .*\//);
  expect(id).toMatch(/^[0-9a-f]{64}$/);
  const link = `/var/log/containers/one_default_main-${id}.log`;
  expect(await machine.inPod('shipper', `readlink ${link}`)).toBe(`/var/log/pods/default_one_${uid}/main/0.log`);
  expect(await machine.inPod('shipper', 'cat /var/log/containers/*.log')).toMatch(/^\S+Z stdout F from-one$/);
  expect(await machine.inPod('shipper', 'ls /var/log/pods | cut -d_ -f2')).toBe('one\nshipper');
});

it('mounts parts of /var/log, and keeps what only the host has there', async () => {
  expect(await machine.inPod('parts', 'cat /var/log/containers/*.log')).toMatch(/^\S+ stdout F from-two$/);
  expect(await machine.inPod('parts', 'cat /host/log/pods/*_two_*/main/0.log')).toContain('from-two');
  await expect(machine.inPod('parts', 'touch /host/log/pods/file')).rejects.toThrow('Read-only');
  expect(await machine.inPod('parts', 'echo 1 > /positions/file; cat /journal/file /host/log/positions/file')).toBe(
    'of-host\n1',
  );
});

it("serves the same files at the kubelet's /logs, and follows no link out of them", async () => {
  const get = (path: string) => machine.kubectl('get', '--raw', `/api/v1/nodes/node-1/proxy/logs/${path}`);
  await machine.inPod(
    'shipper',
    'echo 7 > /var/log/offsets.db; ln -s /etc/passwd /var/log/out; ln -s /etc /var/log/etc',
  );
  expect((await get('')).match(/(?<=href=")[^"]+/g)).toEqual(['containers/', 'etc', 'offsets.db', 'out', 'pods/']);
  expect(await get('offsets.db')).toBe('7');
  const [link] = /one_default_main-\w+\.log/.exec(await get('containers/')) ?? [];
  expect(await get(`containers/${link}`)).toContain('from-one');
  for (const path of ['out', 'etc/passwd', 'journal/file']) await expect(get(path)).rejects.toThrow('NotFound');
});

it('collects the first line of a container that has been silent', async () => {
  await machine.inPod('parts', 'echo at-last > /proc/1/fd/1');
  await machine.shell(retried('"$@" logs --pods | grep -q at-last'), ...machine.orreryCommand);
});

it('removes a link with its container', async () => {
  await machine.kubectl('delete', 'pod', 'one');
  const list = '"$1" exec shipper -- ls /var/log/containers | cut -d_ -f1';
  await machine.shell(retried(`[ "$(${list})" = shipper ]`), kubectlPath());
});

it("drops the links of an earlier run's containers, and leaves the host's /var/log as it was", async () => {
  await machine.orrery('down');
  await machine.up('--nodes', '2');
  const id = '$("$1" get pod shipper -o jsonpath={..containerStatuses[0].containerID} | cut -d/ -f3)';
  const links = '$("$1" exec shipper -- ls /var/log/containers)';
  await machine.shell(retried(`[ "${links}" = "shipper_default_main-${id}.log" ]`), kubectlPath());
  expect(await hostLogs()).toBe('.\n./journal\n./journal/file\n./machine-id\n./pods\n./pods/file');
});
