import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { components } from '@orrery/deploy';
import { succeeded } from '../support/orrery-command.ts';
import { TestMachine } from '../support/test-machine.ts';
import { DeployedCluster, pagesOfNewPod } from './deployed-cluster.ts';

jest.setTimeout(600_000);

const machine = new TestMachine();
const inner = new DeployedCluster(machine);

beforeAll(async () => {
  await machine.start();
  await inner.buildImages();
  await inner.prepare('--containers=runc', '--nodes=2');
  await machine.up();
  succeeded(await machine.orrery('image', 'load', inner.images));
});
afterAll(() => machine.remove());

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
    await inner.findApiIn('orrery');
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

  it('lets the API server reach pods, and lists every API server for them', async () => {
    expect(await inner.kubectl('get', '--raw', '/api/v1/namespaces/default/services/hello/proxy/')).toMatch(/^Hello/);
    await outer('scale', 'deployment/apiserver', '--replicas=2');
    await inner.findApiIn('orrery');
    const listed = await inner.kubectl('get', 'endpointslice/kubernetes', '-o=jsonpath={..addresses[0]}');
    expect(listed.split(' ')).toHaveLength(2);
    await outer('scale', 'deployment/apiserver', '--replicas=1');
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
    await inner.findApiIn('orrery');
    expect(await inner.exerciseEveryService()).toEqual(pagesOfNewPod);
  });

  it('has ready pods only after that', async () => {
    const ready = await outer('wait', '--for=condition=Ready', '--timeout=80s', 'pods', '--all');
    expect(ready.split('\n')).toHaveLength(
      names.length + components.filter(({ name, perNode }) => perNode && names.includes(name)).length,
    );
  });
});
