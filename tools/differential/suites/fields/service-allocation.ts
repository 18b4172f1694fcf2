import { patchTypes } from '../../run/api-connection.ts';
import type { Session } from '../../run/session.ts';
import type { Script } from '../../run/suite.ts';

/** Masks the dynamic bands. Requests name only addresses of the static ones: 10.96.0.x, and ports below 30086. */
export function maskAllocated(text: string): string {
  return text
    .replace(/\b10\.(?!96\.0\.)(9[6-9]|10\d|11[01])\.\d+\.\d+\b/g, '10.111.1.1')
    .replace(/\b3[0-2]\d{3}\b/g, (port) => (Number(port) >= 30_086 && Number(port) <= 32_767 ? '32000' : port));
}

const port = (name: string, number: number, nodePort?: number, protocol = 'TCP') => ({
  name,
  port: number,
  nodePort,
  protocol,
});
const local = { type: 'LoadBalancer', externalTrafficPolicy: 'Local' };

const types = {
  'cluster IP': { type: 'ClusterIP' },
  'node port': { type: 'NodePort' },
  'load balancer': { type: 'LoadBalancer' },
  'no node ports': { type: 'LoadBalancer', allocateLoadBalancerNodePorts: false, ports: [port('a', 80)] },
  'local traffic': local,
  'external name': { type: 'ExternalName', externalName: 'example.org' },
  headless: { clusterIP: 'None' },
};

/** Each is sent as a new Service's spec, and as a patch of some types. */
const specs = {
  ...types,
  'chosen IP': { clusterIP: '10.96.0.41' },
  'taken IP': { clusterIP: '10.96.0.40' },
  'taken IP with zeros': { clusterIP: '10.96.0.040' },
  'mapped IP': { clusterIP: '::ffff:10.96.0.42' },
  'foreign IP': { clusterIP: '192.0.2.1' },
  'network address': { clusterIP: '10.96.0.0' },
  'only clusterIPs': { clusterIPs: ['10.96.0.43'] },
  'dual stack': { ipFamilyPolicy: 'RequireDualStack' },
  'chosen port': { type: 'NodePort', ports: [port('a', 80, 30_041)] },
  'taken port': { type: 'NodePort', ports: [port('a', 80, 30_040)] },
  'port out of range': { type: 'NodePort', ports: [port('a', 80, 8080)] },
  'one node port for two numbers': { type: 'NodePort', ports: [port('a', 80, 30_042), port('b', 81, 30_042, 'UDP')] },
  'one node port twice': { type: 'NodePort', ports: [port('a', 80, 30_042), port('b', 81, 30_042)] },
  'two protocols': { type: 'NodePort', ports: [port('a', 53), port('b', 53, 30_043, 'UDP')] },
  'one port twice': { ports: [port('a', 80), port('b', 80)] },
  'health check on a node port': { ...local, healthCheckNodePort: 30_044, ports: [port('a', 80, 30_044)] },
  'health check out of range': { ...local, healthCheckNodePort: 9000 },
};

function requestsOf(session: Session) {
  const path = `/api/v1/namespaces/${session.namespace}/services`;
  const mask = maskAllocated;
  const creation = (name: string, spec: object, query = '') => ({
    method: 'POST',
    path: path + query,
    mask,
    body: { metadata: { name }, spec: { ports: [port('a', 80)], ...spec } },
  });
  return {
    creation,
    create: (label: string, name: string, spec: object, query = '') =>
      session.check(label, creation(name, spec, query)),
    patch: (label: string, name: string, spec: object) =>
      session.check(label, {
        method: 'PATCH',
        path: `${path}/${name}`,
        mask,
        contentType: patchTypes.merge,
        body: { spec },
      }),
    remove: (name: string) => session.connection.send({ method: 'DELETE', path: `${path}/${name}` }),
  };
}

/** Real writes, as dry runs skip part of the allocation. */
export const serviceAllocation: Script = {
  name: 'services/allocation',
  async run(session) {
    const { create, creation, patch, remove } = requestsOf(session);
    await create('holder', 'holder', { type: 'NodePort', clusterIP: '10.96.0.40', ports: [port('a', 80, 30_040)] });
    for (const [label, spec] of Object.entries(specs)) {
      await create(`dry run ${label}`, 'shop', spec, '?dryRun=All');
      await create(`create ${label}`, 'shop', spec);
      await remove('shop');
      for (const [from, base] of session.dice.sample(Object.entries(types), 2)) {
        await session.prepare(creation('shop', base));
        await patch(`${from} to ${label}`, 'shop', spec);
        await remove('shop');
      }
    }
  },
};
