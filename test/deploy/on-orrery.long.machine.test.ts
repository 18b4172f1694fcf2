import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { components } from '../../tools/deploy/components.ts';
import { repository, succeeded } from '../support/orrery-command.ts';
import { retried, TestMachine } from '../support/test-machine.ts';
import { DeployedCluster, pagesOfNewPod } from './deployed-cluster.ts';

jest.setTimeout(600_000);

const machine = new TestMachine();
const inner = new DeployedCluster(machine);
const apiAddress = (namespace: string) =>
  machine.kubectl('get', `--namespace=${namespace}`, 'service/apiserver', '-o=jsonpath={.spec.clusterIP}');

beforeAll(async () => {
  await machine.start();
  await inner.buildImages();
  await inner.prepare('--containers=runc', '--nodes=2');
  await machine.up();
  succeeded(await machine.orrery('image', 'load', inner.images));
});
afterAll(() => machine.remove());

describe('in a namespace that allows only restricted pods', () => {
  const outer = (...args: string[]) => machine.kubectl('--namespace=restricted', ...args);

  beforeAll(async () => {
    await outer('create', 'namespace', 'restricted');
    await outer('label', 'namespace/restricted', 'pod-security.kubernetes.io/enforce=restricted');
    await outer('apply', '-k', `${repository}/k8s-manifests/overlays/single`);
  });
  afterAll(() => outer('delete', '--wait=false', 'namespace/restricted'));

  it('a cluster with simulated nodes runs the example', async () => {
    const simulated = new DeployedCluster(machine, 'simulated');
    await simulated.prepare('--namespace=restricted');
    await outer('apply', '-k', simulated.folder);
    simulated.address = await apiAddress('restricted');
    await simulated.applyExample();
    expect(await simulated.scaleExample(3)).toBe(3);
    expect(await simulated.kubectl('exec', 'deployment/hello', '--', 'hostname')).toMatch(/^hello-/);

    const nats = await outer('get', 'pods', '-l=app.kubernetes.io/name=nats', '-o=jsonpath={.items[0].status.podIP}');
    const { strikes } = await simulated.chaos(nats, 'inject', 'kill', 'instance=storage-1');
    expect([strikes, await simulated.scaleExample(4)]).toEqual([1, 4]);
    expect(await outer('get', 'pod/storage-1', '-o=jsonpath={..lastState.terminated.exitCode}')).toBe('137');
  });

  it('the overlay single is a whole cluster', async () => {
    await outer('rollout', 'status', 'statefulset/orrery');
    const nodes = await machine.shell(`cd
      kubectl -n restricted exec orrery-1 -- cat /var/lib/orrery/cluster/kubeconfig > single
      kubectl -n restricted port-forward orrery-1 16443:6443 > /dev/null & trap 'kill $!' EXIT
      ${retried('kubectl --kubeconfig single --server https://127.0.0.1:16443 wait --for condition=Ready node/node-1')}`);
    expect(nodes).toBe('node/node-1 condition met');
  });
});

describe('a cluster with real containers whose services are pods of another', () => {
  const outer = (...args: string[]) => machine.kubectl('--namespace=orrery', ...args);
  const names = components
    .filter(({ containers, topology }) => containers !== 'simulated' && topology !== 'ha')
    .map(({ name }) => name);

  it('comes up when they are deployed one by one, the last first, and runs the example', async () => {
    expect(inner.parts).toEqual(names);
    await outer('create', 'namespace', 'orrery');
    for (const name of names.toReversed()) await outer('apply', '-k', `${inner.folder}/${name}`);
    await outer('rollout', 'status', 'statefulset/volume-provisioner');
    inner.address = await apiAddress('orrery');
    await inner.kubectl('wait', '--for=condition=Ready', 'node/node-1', 'node/node-2');
    await inner.applyExample();
    expect(await inner.scaleExample(3)).toBe(3);
    expect(await inner.exerciseEveryService()).toEqual(pagesOfNewPod);
    await outer('wait', '--for=condition=Ready', 'pods', '--all');
  });

  it('connects pods of both nodes with each other and with their own API', async () => {
    const column = (path: string) => inner.kubectl('get', 'pods', '-l=app=hello', `-o=jsonpath={.items[*]${path}}`);
    expect(new Set((await column('.spec.nodeName')).split(' ')).size).toBe(2);
    const curl = (...args: string[]) =>
      inner.kubectl('exec', 'deployment/hello', '--', 'curl', '-fsm3', '--fail-early', ...args);
    const pages = await curl(...(await column('.status.podIP')).split(' ').map((ip) => `${ip}:8080`));
    expect(pages.match(/hello-\S+/g)).toEqual((await column('.metadata.name')).split(' '));
    expect(
      await curl('--cacert', '/var/run/secrets/kubernetes.io/serviceaccount/ca.crt', 'https://10.112.0.1/livez'),
    ).toBe('ok');
  });

  it('serves the metrics of a service that runs on a node', async () => {
    const { stdout } = await machine.run(['cat', `${inner.folder}/kube-proxy/config/kube-proxy-node-1.json`]);
    const address = await outer('get', 'pod/kube-proxy-1', '-o=jsonpath={.status.podIP}');
    const text = await machine.fetch(`http://${address}:${JSON.parse(stdout).metricsPort}/metrics`);
    expect(text).toMatch(/^kubeproxy_/m);
    expect(text.match(/^process_cpu_seconds_total /gm)).toHaveLength(1);
  });

  it.each(names)('heals when %s is removed and added again', async (name) => {
    await outer('delete', '--cascade=foreground', '-k', `${inner.folder}/${name}`);
    expect(await outer('get', 'pods', `--selector=app.kubernetes.io/name=${name}`, '-o=name')).toBe('');
    await outer('apply', '-k', `${inner.folder}/${name}`);
    inner.address = await apiAddress('orrery');
    expect(await inner.exerciseEveryService()).toEqual(pagesOfNewPod);
  });

  it('has ready pods only after that', async () => {
    const ready = await outer('wait', '--for=condition=Ready', '--timeout=80s', 'pods', '--all');
    expect(ready.split('\n')).toHaveLength(
      names.length + components.filter(({ name, perNode }) => perNode && names.includes(name)).length,
    );
  });
});
