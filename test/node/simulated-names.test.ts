import { expect, it } from '@jest/globals';
import { closingAfterEach } from '../support/closing-after-each.ts';
import { NodePods, startNode } from './node-pods.fixture.ts';

const closing = closingAfterEach();

it('a simulated pod resolves Services of other namespaces, and only the ready pods of a headless one', async () => {
  const cluster = await closing(startNode());
  const labels = { app: 'web' };
  const create = (kind: string, name: string, spec: object) =>
    cluster.apply({ apiVersion: 'v1', kind, metadata: { namespace: 'kube-public', name, labels }, spec });
  const member = { subdomain: 'peers', containers: [{ name: 'c', image: 'web' }] };
  await create('Service', 'web', { selector: labels, ports: [{ port: 80 }] });
  await create('Service', 'peers', { selector: labels, clusterIP: 'None' });
  await create('Pod', 'web-0', { ...member, hostname: 'web-0' });
  await create('Pod', 'web-1', {
    ...member,
    hostname: 'web-1',
    initContainers: [{ name: 'i', image: 'web', command: ['sleep', '1h'] }],
  });
  await cluster.time.advance('3s');
  const hosts = 'web web.kube-public web-0.peers.kube-public.svc.cluster.local web-1.peers.kube-public';
  await new NodePods(cluster).create('client', {
    command: ['sh', '-c', `for host in ${hosts}; do wget -qO- $host; done; sleep 1h`],
  });
  await cluster.time.advance('3s');
  expect(await cluster.logs({ namespace: 'default', name: 'client' })).toBe(
    "wget: bad address 'web'\nweb-0\nweb-0\nwget: bad address 'web-1.peers.kube-public'\n",
  );
});
