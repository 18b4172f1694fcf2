import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { isLong } from '../../tools/test/variations.ts';
import { repository, succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { DeployedCluster, ownServices } from './deployed-cluster.ts';

jest.setTimeout(600_000);

/** No test here uses them, so only the long tier starts them. */
const unusedAddOns =
  'cloud-controller-manager,dashboard,ingress-controller,log-collector,metrics-server,recorder,volume-provisioner';

const machine = new TestMachine();
const inner = new DeployedCluster(machine);

beforeAll(async () => {
  await machine.start();
  await inner.prepare('--namespace=restricted', ...ownServices);
  const images = await inner.buildOwnImages();
  await machine.up('--without=dashboard,recorder,log-collector,ingress-controller,metrics-server');
  succeeded(await machine.orrery('image', 'load', images));
});
afterAll(() => machine.remove());

describe('in a namespace that allows only restricted pods [ordered]', () => {
  const outer = (...args: string[]) => machine.kubectl('--namespace=restricted', ...args);

  beforeAll(async () => {
    await outer('create', 'namespace', 'restricted');
    await outer('label', 'namespace/restricted', 'pod-security.kubernetes.io/enforce=restricted');
  });

  it('a cluster with simulated nodes runs the example', async () => {
    await outer(
      'apply',
      '-k',
      inner.folder,
      ...(isLong() ? [] : [`-l=app.kubernetes.io/name notin (${unusedAddOns})`]),
    );
    await inner.findApiIn('restricted');
    await inner.applyExample();
    expect(await inner.scaleExample(3)).toBe(3);
    expect(await inner.kubectl('exec', 'deployment/hello', '--', 'hostname')).toMatch(/^hello-/);
    expect(await inner.kubectl('exec', 'deployment/hello', '--', 'curl', '-s', 'hello')).toMatch(/^hello-/);
  });

  it('the cluster recovers from a kill of its storage [long]', async () => {
    const { strikes } = await inner.json('chaos', 'inject', 'kill', 'instance=storage-1');
    expect([strikes, await inner.scaleExample(4)]).toEqual([1, 4]);
    expect(await outer('get', 'pod/storage-1', '-o=jsonpath={..lastState.terminated.exitCode}')).toBe('137');
  });

  it('the cluster runs the services of --service', async () => {
    expect(await inner.priceTicket()).toBe('24 EUR');
  });

  it('orrery chaos kills one of those services [long]', async () => {
    expect(await inner.json('chaos', 'inject', 'kill', 'service=prices')).toMatchObject({ strikes: 1 });
  });

  it('status shows the build that the manifests name, and logs and events read the services', async () => {
    const image = await outer('get', 'deployment/scheduler', '-o=jsonpath={..image}');
    expect(image).toMatch(/:[\d.]+-[\da-f]{12}$/);
    expect(await inner.statusOf('scheduler')).toMatchObject([{ healthy: true, build: image.split(':')[1] }]);
    expect(succeeded(await inner.orrery('logs', 'kubelet'))).toContain('kubelet-node-1 service started');
    expect(succeeded(await inner.orrery('events', 'registry.apps.deployments'))).toContain('hello');
  });

  const scaleStorage = async (count: number) => {
    succeeded(await inner.command('deployment', 'scale-storage', inner.folder, String(count)));
    expect((await outer('get', 'pvc', '-o=name')).match(/storage/g)).toHaveLength(count);
  };
  const loseVolume = async (member: string) => {
    await outer('delete', `pvc/data-${member}`, `pod/${member}`, '--wait=false');
    await outer('wait', '--for=delete', `pvc/data-${member}`);
    // A pod that was made while the old PVC still existed would wait for it.
    await outer('delete', `pod/${member}`, '--ignore-not-found');
    await machine.shell(retried(`kubectl -n restricted logs ${member} | grep 'service started'`));
  };

  it('the storage grows, loses its quorum with a volume, and gets it back', async () => {
    await scaleStorage(2);
    await loseVolume('storage-1');
    // Without the recorder, the services' problems are warnings.
    const { stdout, stderr } = await inner.orrery('why');
    expect(stdout + stderr).toMatch(/storage-1\) is unhealthy: its data folder was lost.* reset-quorum/);
    expect(succeeded(await inner.command('deployment', 'reset-quorum', inner.folder))).toContain('data of storage-2');
    await inner.findApiIn('restricted');
    expect(await inner.scaleExample(5)).toBe(5);
  });

  it('a member of three rejoins without its volume, and the storage shrinks again [long]', async () => {
    await scaleStorage(3);
    await loseVolume('storage-3');
    await scaleStorage(3);
    await scaleStorage(1);
    expect(await inner.scaleExample(6)).toBe(6);
  });

  it('a backup is restored into orrery up, and in the long tier into the deployment', async () => {
    const [saved, again] = [`${machine.folder}/saved`, `--data=${machine.folder}/again`];
    await inner.kubectl('create', 'configmap', 'saved');
    succeeded(await inner.orrery('backup', saved));
    succeeded(await inner.command('restore', saved, again));
    try {
      succeeded(await inner.command('up', again, '--port=0', '--bus=memory', '--reset=service'));
      await machine.kubectl(`--kubeconfig=${machine.folder}/again/kubeconfig`, 'get', 'configmap/saved');
    } finally {
      succeeded(await inner.command('down', again));
    }
    if (!isLong()) return;
    await inner.kubectl('delete', 'configmap', 'saved');
    succeeded(await inner.orrery('restore', saved));
    await inner.findApiIn('restricted');
    expect(await inner.kubectl('get', 'configmap/saved', '-o=name')).toBe('configmap/saved');
  });

  it('the overlay single is a whole cluster [long]', async () => {
    await inner.buildImages();
    succeeded(await machine.orrery('image', 'load', inner.images));
    await outer('apply', '-k', `${repository}/k8s-manifests/overlays/single`);
    await outer('rollout', 'status', 'statefulset/orrery');
    const nodes = await machine.shell(`cd
      kubectl -n restricted exec orrery-1 -- cat /var/lib/orrery/cluster/kubeconfig > single
      kubectl -n restricted port-forward orrery-1 16443:6443 > /dev/null & trap 'kill $!' EXIT
      ${retried('kubectl --kubeconfig single --server https://127.0.0.1:16443 wait --for condition=Ready node/node-1')}`);
    expect(nodes).toBe('node/node-1 condition met');
  });
});
