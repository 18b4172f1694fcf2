/** @needs crun */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { webPod } from '../support/web.fixture.ts';

const machine = new TestMachine();
const runtimeClass = (handler: string) => ({
  apiVersion: 'node.k8s.io/v1',
  kind: 'RuntimeClass',
  metadata: { name: handler },
  handler,
});
const reopening = 'echo one; sleep 1; echo two > /dev/stdout; echo three';
const limited = { resources: { limits: { cpu: '500m', memory: '64Mi' } } };
const status = (pod: string, path: string) => machine.kubectl('get', 'pod', pod, '-o', `jsonpath={.status.${path}}`);

async function pidFileOf(pod: string): Promise<string> {
  const id = (await status(pod, 'containerStatuses[0].containerID')).replace(/.*\//, '');
  return join(machine.data, 'nodes/node-1/runtime/containers', id, 'pid');
}

/** The name of the process that started the pod's container, and waits for it. */
async function ociRuntimeOf(pod: string): Promise<string> {
  return machine.shell(
    'cat /proc/$(awk \'/^PPid/ { print $2 }\' /proc/$(cat "$1")/status)/cmdline | tr "\\0" "\\n" | head -1',
    await pidFileOf(pod),
  );
}

beforeAll(async () => {
  await machine.start();
  // crun rejects a host with controllers in both versions of cgroups.
  await machine.shell('! mountpoint -q /sys/fs/cgroup/unified || umount /sys/fs/cgroup/unified');
  mkdirSync(machine.data, { recursive: true });
  writeFileSync(join(machine.data, 'container-runtime.json'), '{ "defaultHandler": "crun" }');
  await machine.up();
  await machine.apply(
    runtimeClass('crun'),
    runtimeClass('runc'),
    webPod('default', 'node-1', {}, limited),
    webPod('crun', 'node-1', { runtimeClassName: 'crun', shareProcessNamespace: true }),
    webPod('runc', 'node-1', { runtimeClassName: 'runc' }),
    webPod('failing', 'node-1', { restartPolicy: 'Never' }, { command: ['sh', '-c', 'echo bye; exit 3'] }),
    webPod(
      'reopening',
      'node-1',
      { restartPolicy: 'Never', securityContext: { runAsUser: 1000 } },
      { command: ['sh', '-c', reopening] },
    ),
    webPod('missing', 'node-1', { restartPolicy: 'Never' }, { command: ['nonsense'] }),
  );
  await machine.kubectl('wait', '--for=condition=Ready', 'pod/default', 'pod/crun', 'pod/runc', '--timeout=60s');
});

afterAll(() => machine.remove());

describe('crun [ordered]', () => {
  it('runs the pods of its RuntimeClass, and as the default handler those without one', async () => {
    expect(await ociRuntimeOf('default')).toMatch(/crun$/);
    expect(await ociRuntimeOf('crun')).toMatch(/crun$/);
    expect(await ociRuntimeOf('runc')).toMatch(/runc$/);
  });

  it('gives pods their network, logs, exec and limits', async () => {
    expect(await machine.fetch(`http://${await status('crun', 'podIP')}:8080/`)).toBe('crun');
    expect(await machine.kubectl('logs', 'default')).toBe('default');
    const limit = 'cd /sys/fs/cgroup; cat memory.max 2>/dev/null || cat memory/memory.limit_in_bytes';
    expect(await machine.inPod('default', limit)).toBe(String(64 * 1024 ** 2));
    expect((await machine.run([kubectlPath(), 'exec', 'crun', '--', 'sh', '-c', 'exit 4'])).exitCode).toBe(4);
  });

  it('reports how a container exited, and why one did not start', async () => {
    for (const pod of ['failing', 'missing'])
      await machine.shell(retried('"$1" get pod "$2" -o jsonpath={.status.phase} | grep Failed'), kubectlPath(), pod);
    expect(await status('failing', 'containerStatuses[0].state.terminated.exitCode')).toBe('3');
    expect(await status('missing', 'containerStatuses[0].state.terminated.message')).toMatch(/nonsense.* not found/);
  });

  it('keeps the log of a container that opens its output anew', async () => {
    await machine.kubectl('wait', '--for=jsonpath={.status.phase}=Succeeded', 'pod/reopening');
    expect(await machine.kubectl('logs', 'reopening')).toBe('one\ntwo\nthree');
  });

  it('keeps what a container prints while the runtime is stopped', async () => {
    const pidFile = await pidFileOf('default');
    succeeded(await machine.orrery('stop', 'container-runtime-node-1'));
    await machine.shell('echo meanwhile > /proc/$(cat "$1")/fd/1', pidFile);
    succeeded(await machine.orrery('start', 'container-runtime-node-1'));
    await machine.shell(retried('"$1" logs default | grep meanwhile'), kubectlPath());
    expect(await machine.kubectl('logs', 'default')).toBe('default\nmeanwhile');
  });

  it('deletes pods', async () => {
    await machine.kubectl('delete', 'pods', '--all', '--grace-period=1', '--timeout=60s');
    expect(await machine.shell('ls "$1/nodes/node-1/runtime/runc-crun"', machine.data)).toBe('');
  });
});
