import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { components } from '../../tools/deploy/components.ts';
import { succeeded } from '../e2e/orrery-command.ts';
import { TestMachine } from '../network/test-machine.ts';
import { DeployedCluster } from './deployed-cluster.ts';

jest.setTimeout(600_000);

const machine = new TestMachine();
const inner = new DeployedCluster(machine);
const names = components.map(({ name }) => name);
const outer = (...args: string[]) => machine.kubectl('--namespace=orrery', ...args);
const apiAddress = () => outer('get', 'service/apiserver', '-o=jsonpath={.spec.clusterIP}');

beforeAll(async () => {
  await machine.start();
  await inner.prepare();
  await machine.up();
  succeeded(await machine.orrery('image', 'load', inner.images));
  await outer('create', 'namespace', 'orrery');
  await outer('label', 'namespace/orrery', 'pod-security.kubernetes.io/enforce=restricted');
});
afterAll(() => machine.remove());

describe('a cluster whose services are pods of another', () => {
  it('comes up when they are deployed one by one, the last first, and runs the example', async () => {
    for (const name of names.toReversed()) await outer('apply', '-k', `${inner.folder}/${name}`);
    await outer('rollout', 'status', 'statefulset/storage');
    await outer('rollout', 'status', 'statefulset/node');
    inner.address = await apiAddress();
    await inner.applyExample();
    expect(await inner.scaleExample(3)).toBe(3);
    expect(await inner.kubectl('exec', 'deployment/hello', '--', 'hostname')).toMatch(/^hello-/);
  });

  it.each(names)('heals when %s is removed and added again', async (name) => {
    await outer('delete', '--cascade=foreground', '-k', `${inner.folder}/${name}`);
    expect(await outer('get', 'pods', `--selector=app.kubernetes.io/name=${name}`, '-o=name')).toBe('');
    await outer('apply', '-k', `${inner.folder}/${name}`);
    inner.address = await apiAddress();
    const replicas = 4 + names.indexOf(name);
    expect(await inner.scaleExample(replicas)).toBe(replicas);
  });
});
