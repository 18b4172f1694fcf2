/** @needs slirp4netns, newuidmap, setpriv, curl */
import { afterEach, expect, it, jest } from '@jest/globals';
import { RootlessMachine } from '../node/rootless/rootless-machine.ts';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import { TestMachine } from '../support/test-machine.ts';

jest.setTimeout(400_000);

const nodes = ['node-1', 'node-2'];
let machine: TestMachine;
afterEach(() => machine.remove());

function podOn(nodeName: string) {
  const container = {
    name: 'web',
    image: 'web:1',
    command: ['sh', '-ec', `mkdir /www; echo ${nodeName} > /www/index.html; exec httpd -f -p 8080 -h /www`],
    ports: [{ name: 'http', containerPort: 8080 }],
    readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
  };
  const spec = { nodeName, terminationGracePeriodSeconds: 0, containers: [container] };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name: nodeName, labels: { app: 'web' } }, spec };
}

function addressOf(port: string): Promise<string> {
  const request = { apiVersion: 'control.orrery.dev/v1', kind: 'ServiceAddress', spec: { service: 'web', port } };
  return machine.shell(`echo "$1" | kubectl create -f - -o 'jsonpath={.status.address}'`, JSON.stringify(request));
}

it.each([
  ['as root', () => new TestMachine()],
  ['without root', () => new RootlessMachine()],
])('the address of a headless Service leads to its pods on both nodes, with separate processes %s', async (_, make) => {
  machine = make();
  await machine.start();
  await machine.up('--nodes=2', '--processes', '--control-api=on');
  succeeded(await machine.orrery('image', 'build', 'web:1', '--binary=/bin/busybox'));
  const ports = [
    { name: 'web', port: 80, targetPort: 'http' },
    { name: 'other', port: 81 },
  ];
  const spec = { clusterIP: 'None', selector: { app: 'web' }, ports };
  await machine.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec }, ...nodes.map(podOn));

  const address = await addressOf('web');
  expect(address).toMatch(/^127\.0\.0\.1:\d+$/);
  expect(await addressOf('80')).toBe(address);
  await expect(addressOf('')).rejects.toThrow('has several ports');
  const pages = () => machine.shell('for _ in 1 2; do curl -fsS --max-time 5 "$1"; done | sort', address);
  await eventually('both pods respond in turn', async () => (await pages()) === nodes.join('\n'));
});
