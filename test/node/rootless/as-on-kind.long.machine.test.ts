/**
 * @needs kubectl, slirp4netns, newuidmap, setpriv, curl
 * @ordered
 */
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { eventually } from '../../support/eventually.ts';
import { RootlessMachine } from './rootless-machine.ts';

jest.setTimeout(300_000);

const machine = new RootlessMachine();
const extraMounts = [{ hostPath: 'files', containerPath: '/mnt/files' }];
const config = {
  kind: 'Cluster',
  apiVersion: 'kind.x-k8s.io/v1alpha4',
  nodes: [{ role: 'control-plane' }, { role: 'worker', extraMounts }],
};
/** The user may write there, so only the flag keeps a pod's files away from it. */
const writable = join(machine.folder, 'state');
const dataOf = (name: string) => join(machine.folder, '.local/state/orrery', name);

/** A pod that runs a script once, with a hostPath at `/v`. */
const using = (name: string, nodeName: string, hostPath: object, script: string, spec = {}) =>
  machine.pod(
    name,
    script,
    { nodeName, restartPolicy: 'Never', volumes: [{ name: 'v', hostPath }], ...spec },
    { volumeMounts: [{ name: 'v', mountPath: '/v' }] },
  );

async function complete(...pods: ReturnType<typeof using>[]): Promise<void> {
  await machine.apply(...pods);
  const names = pods.map(({ metadata }) => `pod/${metadata.name}`);
  await machine
    .kubectl('wait', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=60s', ...names)
    .catch(async (cause) => {
      throw new Error(await machine.shell('kubectl get pods,events'), { cause });
    });
}

beforeAll(async () => {
  await machine.start();
  await machine.asRoot('mount -t tmpfs tmpfs /var/lib; mkdir -m 710 /var/lib/docker; mkdir /var/lib/docker/containers');
  writeFileSync(join(machine.folder, 'kind.json'), JSON.stringify(config));
  await machine.shell('mkdir files; echo mounted > files/note; orrery kind bin --containers runc');
});
afterAll(() => machine.remove());

it.each(['a', 'b'])('the nodes of cluster %s have their own hostPaths, and their names resolve', async (name) => {
  await machine.shell('bin/kind create cluster --config kind.json --name "$1"', name);
  const [first, second] = [`${name}-control-plane`, `${name}-worker`];
  const port = await machine.shell('kubectl config view --minify | sed -n "s/.*server: .*://p"');
  await complete(
    using('docker', second, { path: '/var/lib/docker/containers' }, 'ls /v'),
    using('lock-1', first, { path: '/var/run/once' }, 'mkdir /v/lock'),
    using('lock-2', second, { path: '/var/run/once' }, 'mkdir /v/lock'),
    using('mnt', second, { path: '/mnt', type: 'Directory' }, 'touch /v/file'),
    using('state', second, { path: writable }, 'mkdir /v/new; chown -R 999 /v'),
    using('tmp', second, { path: '/tmp' }, 'touch /v/file', { securityContext: { runAsUser: 999 } }),
    using('id', second, { path: '/etc/machine-id', type: 'File' }, 'grep -E "^[0-9a-f]{32}$" /v'),
    using('logs', second, { path: '/var/log' }, 'ls -d /v/pods/default_logs_* /v/containers'),
    using('kubelet', second, { path: '/var/lib/kubelet/pods' }, 'ls /v/*/etc-hosts'),
    using('kernel', second, { path: '/proc' }, 'cat /v/uptime'),
    using('system', second, { path: '/usr/bin' }, 'ls /v/env; grep " /v .* ro,\\| /v ro," /proc/self/mountinfo'),
    using('extra', second, { path: '/mnt/files' }, 'grep mounted /v/note'),
    using('names', first, { path: '/run' }, `nc -w 5 ${second} 10250 -e true; nc -w 5 10.243.0.254 ${port} -e true`),
    using('host-names', first, { path: '/run' }, `nc -w 5 ${second} 10250 -e true`, { hostNetwork: true }),
  );
  expect(existsSync(writable)).toBe(false);
  expect(await machine.kubectl('get', 'endpointslice/kubernetes', '-o=jsonpath={.ports[0].port}')).toBe('6443');
});

it('deletes them with the clusters', async () => {
  expect(existsSync(dataOf('kind-a'))).toBe(true);
  await machine.shell('bin/kind delete clusters a b');
  expect(['kind-a', 'kind-b'].map(dataOf).filter(existsSync)).toEqual([]);
});

it.each(['--bus=memory', '--processes'])('with %s, errors of the file system reach the pod', async (mode) => {
  await machine.shell(
    'orrery up errors --containers runc "$1"; install -D "$2/kubeconfig" "$KUBECONFIG"',
    mode,
    dataOf('errors'),
  );
  const shows = (pattern: RegExp) =>
    eventually(String(pattern), async () => pattern.test(await machine.shell('kubectl get pods,events')));
  await machine.apply(using('denied', 'node-1', { path: '/var/lib/docker/containers' }, 'ls /v'));
  await shows(/pod\/denied +0\/1 +CreateContainerError.*Error: rpc error: code = Unknown desc = EACCES/s);

  const logs = join(dataOf('errors'), 'nodes/node-1/logs');
  renameSync(logs, `${logs}.away`);
  writeFileSync(logs, '');
  await machine.apply(machine.pod('no-logs', 'exec sleep 600'));
  await shows(/FailedCreatePodSandBox +pod\/no-logs .*ENOTDIR/);
  rmSync(logs);
  renameSync(`${logs}.away`, logs);
  await machine.ready('no-logs');
  await machine.shell('orrery down errors --remove');
});

it('orrery why names a kube-proxy whose syncs fail', async () => {
  const script = `#!/bin/sh\n[ ! -e ${machine.folder}/broken ] || { echo out of order >&2; exit 1; }\nPATH=\${PATH#*:} exec iptables-restore "$@"\n`;
  await machine.shell(
    `mkdir tools; printf %s "$1" > tools/iptables-restore; chmod +x tools/*
    PATH=~/tools:$PATH orrery up proxy --containers runc --bus memory; install -D "$2/kubeconfig" "$KUBECONFIG"
    touch broken; kubectl create service nodeport web --tcp=80`,
    script,
    dataOf('proxy'),
  );
  await eventually('why names it', async () => {
    const text = await machine.shell('orrery why --name proxy -n kube-public');
    expect(text).toMatch(/^Orrery's kube-proxy \(kube-proxy-node-1\) is unhealthy: .*out of order/m);
    expect(text).not.toContain('No problems found');
    return true;
  });
  await machine.shell('orrery down proxy --remove');
});
