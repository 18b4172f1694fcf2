import { setTimeout as sleep } from 'node:timers/promises';
import { exampleConfigMap, exampleDeployment } from '../cluster/example-objects.ts';
import { widgetDefinition } from '../http/sequential-requests.ts';

export type Request = readonly [method: string, path: string, body?: object];

const requestsPerSecond = 100;
const inFlightMax = 20;

const namespaceOf = (index: number) => `load-${index}`;

function objectsIn(namespace: string): (readonly [path: string, object: object])[] {
  const metadata = { name: 'web', namespace };
  const core = `/api/v1/namespaces/${namespace}`;
  return [
    [`/apis/apps/v1/namespaces/${namespace}/deployments`, { ...exampleDeployment('web', 1), metadata }],
    [`${core}/services`, { metadata, spec: { selector: { app: 'web' }, ports: [{ port: 8080 }] } }],
    [`${core}/configmaps`, { ...exampleConfigMap('web'), metadata }],
    [`${core}/secrets`, { metadata, stringData: { token: 'x'.repeat(256) } }],
  ];
}

/** For each namespace, the requests that create it with its objects, those that patch them, and those that delete them. */
export function namespaceLoad(count: number): Record<'create' | 'patch' | 'remove', Request[][]> {
  const each = (requests: (namespace: string) => Request[]) =>
    Array.from({ length: count }, (_, index) => requests(namespaceOf(index)));
  const patch = { metadata: { labels: { step: 'patched' } } };
  return {
    create: each((name) => [
      ['POST', '/api/v1/namespaces', { metadata: { name } }],
      ...objectsIn(name).map(([path, object]): Request => ['POST', path, object]),
    ]),
    patch: each((name) => objectsIn(name).map(([path]) => ['PATCH', `${path}/web`, patch])),
    remove: each((name) => [
      ...objectsIn(name).map(([path]): Request => ['DELETE', `${path}/web`]),
      ['DELETE', `/api/v1/namespaces/${name}`],
    ]),
  };
}

/** Ten CRDs share a group. */
export function definitionLoad(count: number): Request[][] {
  return Array.from({ length: count }, (_, index) => {
    const [group, plural] = [`group${Math.floor(index / 10)}.bench.example`, `widgets${index}`];
    const spec = { ...widgetDefinition.spec, group, names: { kind: `Widget${index}`, plural } };
    const definition = { ...widgetDefinition, metadata: { name: `${plural}.${group}` }, spec };
    return [['POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition]];
  });
}

/** Sends the requests of each sequence in order, and several sequences at once, at a limited rate in total. */
export async function sendPaced(sequences: Request[][], send: (request: Request) => Promise<unknown>): Promise<void> {
  const waiting = sequences.values();
  let dueAt = performance.now();
  const work = async () => {
    for (const sequence of waiting)
      for (const request of sequence) {
        dueAt = Math.max(dueAt + 1000 / requestsPerSecond, performance.now());
        await sleep(Math.max(0, dueAt - performance.now()));
        await send(request);
      }
  };
  await Promise.all(Array.from({ length: inFlightMax }, work));
}
