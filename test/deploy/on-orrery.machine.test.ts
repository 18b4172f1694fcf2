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
  const natsAddress = () =>
    outer('get', 'pods', '-l=app.kubernetes.io/name=nats', '-o=jsonpath={.items[0].status.podIP}');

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
    const { strikes } = await inner.chaos(await natsAddress(), 'inject', 'kill', 'instance=storage-1');
    expect([strikes, await inner.scaleExample(4)]).toEqual([1, 4]);
    expect(await outer('get', 'pod/storage-1', '-o=jsonpath={..lastState.terminated.exitCode}')).toBe('137');
  });

  it('the cluster runs the services of --service', async () => {
    expect(await inner.priceTicket()).toBe('24 EUR');
  });

  it('orrery chaos kills one of those services [long]', async () => {
    expect(await inner.chaos(await natsAddress(), 'inject', 'kill', 'service=prices')).toMatchObject({ strikes: 1 });
  });

  it('the storage grows, and in the long tier shrinks again', async () => {
    for (const count of isLong() ? [2, 1] : [2]) {
      succeeded(await machine.orrery('deployment', 'scale-storage', inner.folder, String(count)));
      expect((await outer('get', 'pvc', '-o=name')).match(/storage/g)).toHaveLength(count);
    }
    expect(await inner.scaleExample(5)).toBe(5);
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
