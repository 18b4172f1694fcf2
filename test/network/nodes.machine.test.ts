import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { kubectlPath } from '../e2e/kubectl-versions.ts';
import { succeeded } from '../e2e/orrery-command.ts';
import { eventually, TestMachine } from './test-machine.ts';
import { webPod, webService } from './web.fixture.ts';

jest.setTimeout(120_000);

const machine = new TestMachine();
let untouched: string;
/** Addresses of the pods `one` and `two`. */
let [one, two] = ['', ''];

beforeAll(async () => {
  await machine.start();
  untouched = await machine.state();
  await machine.up('--nodes', '2');
  await machine.apply(
    webPod('one', 'node-1'),
    webPod('two', 'node-2', {}, { ports: [{ name: 'http', containerPort: 8080, hostPort: 9090 }] }),
    webPod('host', 'node-2', { hostNetwork: true }),
    webService('web', 'two', 80),
  );
  await machine.kubectl('wait', '--for=condition=Ready', 'pods', '--all', '--timeout=90s');
  [one = '', two = ''] = (await machine.kubectl('get', 'pods', 'one', 'two', '-o', 'jsonpath={..podIP}')).split(' ');
});
afterAll(() => machine.remove());

describe('two nodes with real containers', () => {
  it('let pods reach each other with their own addresses', async () => {
    expect(await machine.inPod('one', `wget -qO- ${two}:8080/cgi-bin/client`)).toBe(one);
  });

  it('carry a cluster IP from a pod, from the endpoint itself and from a node', async () => {
    for (const pod of ['one', 'two', 'host'])
      expect(await machine.inPod(pod, eventually('wget -qO- 10.96.0.80'))).toBe('two');
  });

  it.each([
    ['a cluster IP', '10.96.0.80', 'two'],
    ['a node port on the node of the endpoint', '10.243.0.2:30080', 'two'],
    ['a node port on another node', '10.243.0.1:30080', 'two'],
    ['a host port', '10.243.0.2:9090', 'two'],
    ["a pod with its node's network and name", '10.243.0.2:8080', 'node-2'],
  ])('answer the machine at %s', async (_, address, name) => {
    expect(await machine.fetch(`http://${address}/`)).toBe(name);
  });

  it('let pods find a service by its name', async () => {
    for (const pod of ['one', 'two']) expect(await machine.inPod(pod, 'wget -qO- http://web')).toBe('two');
  });

  it('keep their pods in cgroups of their own', async () => {
    expect(await machine.inPod('two', 'cat /proc/1/cgroup')).toContain('/orrery/node-2/kubepods/');
  });

  it('serve logs, proxies and forwarded ports through the API server', async () => {
    expect(await machine.kubectl('logs', 'two')).toBe('two');
    expect(await machine.kubectl('get', '--raw', '/api/v1/namespaces/default/services/web:http/proxy/')).toBe('two');
    expect(await machine.kubectl('get', '--raw', '/api/v1/nodes/node-1/proxy/pods')).toContain('"name":"one"');
    const forward = `"$1" port-forward host 7000:8080 >&2 & trap "kill $!" EXIT; ${eventually('curl -fs 127.0.0.1:7000')}`;
    expect(await machine.shell(forward, kubectlPath())).toBe('node-2');
  });
});

describe('orrery down', () => {
  it('leaves the machine as it was', async () => {
    expect(await machine.state()).not.toBe(untouched);
    succeeded(await machine.orrery('down'));
    expect(await machine.state()).toBe(untouched);
  });
});
