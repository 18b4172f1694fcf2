import { expect } from '@jest/globals';
import { EndpointSlice, Event, Pod, Service } from '@orrery/api/objects';
import type { CaseNamespace, Cases } from '../case-cluster.ts';
import { job, networkPolicy, onFirstNode, onSecondNode, pod, service } from './manifests.ts';

const listening = { ports: [{ containerPort: 8080 }] };
const greeting = { http: '[{"path":"/","body":"hello"}]' };

/** Starts the pod `web` on the first node, behind a Service. Returns the pod's IP. */
async function serve(namespace: CaseNamespace, serviceSpec: object = {}, podSpec: object = {}): Promise<string> {
  await namespace.create(service('web', serviceSpec), pod('web', listening, { ...onFirstNode, ...podSpec }, greeting));
  await readyEndpoints(namespace, 1);
  return (await namespace.ready('web')).status.podIP ?? '';
}

function readyEndpoints(namespace: CaseNamespace, count: number): Promise<unknown> {
  return namespace.untilAll(
    EndpointSlice,
    (all) =>
      all.length > 0 &&
      all.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions?.ready).length === count,
  );
}

async function run(namespace: CaseNamespace, name: string, script: string, node: object = onSecondNode) {
  await namespace.create(job(name, script, node));
  return namespace.outcome(name);
}

const get = (host: string) => `wget -q -T 2 -O - ${host}`;
const greeted = { exitCode: 0, log: expect.stringMatching(/^hello\n?$/) };
const failed = (reason: RegExp) => ({ exitCode: 1, log: expect.stringMatching(reason) });

export const connections: Cases = {
  async 'a pod is reached by its IP from both nodes'(namespace) {
    const ip = await serve(namespace);
    expect(await run(namespace, 'near', get(`${ip}:8080`), onFirstNode)).toEqual(greeted);
    expect(await run(namespace, 'far', get(`${ip}:8080`))).toEqual(greeted);
  },

  async 'a Service is reached by its names and its cluster IP, and only at its port'(namespace) {
    await serve(namespace);
    const { clusterIP } = (await namespace.until(Service, 'web')).spec;
    const hosts = ['web', `web.${namespace.name}.svc.cluster.local`, `${clusterIP}`];
    const { exitCode, log } = await run(namespace, 'client', `${hosts.map(get).join('; ')}; nc -z -w 1 web 81`);
    expect([exitCode, log.match(/hello/g)?.length]).toEqual([1, 3]);
  },

  async 'a headless Service resolves to its pod, which has a name of its own'(namespace) {
    const ip = await serve(namespace, { clusterIP: 'None' }, { hostname: 'first', subdomain: 'web' });
    const { exitCode, log } = await run(namespace, 'client', `nslookup web; ${get('first.web:8080')}`);
    expect([exitCode, log]).toEqual([0, expect.stringMatching(new RegExp(`${ip}\\b[^]*hello`))]);
  },

  async 'an ingress policy admits only the pods that it selects'(namespace) {
    const ingress = [{ from: [{ podSelector: { matchLabels: { app: 'friend' } } }] }];
    await namespace.create(networkPolicy('web', { ingress }));
    const ip = await serve(namespace);
    expect(
      await Promise.all([
        run(namespace, 'friend', get('web')),
        run(namespace, 'far', get('web')),
        run(namespace, 'near', get(`${ip}:8080`), onFirstNode),
      ]),
    ).toEqual([greeted, failed(/timed out/), failed(/timed out/)]);
  },

  async 'an egress policy keeps a pod in'(namespace) {
    await namespace.create(networkPolicy('client', { policyTypes: ['Egress'] }));
    const ip = await serve(namespace);
    expect(await run(namespace, 'client', get(`${ip}:8080`))).toEqual(failed(/timed out/));
  },

  async 'a Service rejects connections once its last pod is gone'(namespace) {
    await serve(namespace);
    expect(await run(namespace, 'before', get('web'))).toEqual(greeted);
    await namespace.cluster.api.delete(Pod, namespace.key('web'));
    await readyEndpoints(namespace, 0);
    expect(await run(namespace, 'after', get('web'))).toEqual(failed(/refused/));
  },

  async 'the name of a missing Service does not resolve'(namespace) {
    expect(await run(namespace, 'client', get('absent'))).toEqual(failed(/bad address/));
  },

  async 'an init container waits until a Service has a ready pod'(namespace) {
    const command = ['sh', '-c', 'until nc -z -w 1 web 80; do sleep 1; done'];
    await namespace.create(
      pod('client', {}, { ...onSecondNode, initContainers: [{ name: 'wait', image: 'app:1', command }] }),
    );
    await namespace.until(Pod, 'client', ({ status }) => status.initContainerStatuses?.[0]?.state?.running);
    await serve(namespace);
    await namespace.ready('client');
  },

  async 'warnings say which Jobs rest on a simulated peer or on a skipped program'(namespace) {
    await namespace.create(service('plain'), pod('plain', listening, onFirstNode));
    await readyEndpoints(namespace, 1);
    const scripts = { denied: get('absent'), peer: get('plain'), skipped: 'migrate' };
    for (const [name, script] of Object.entries(scripts)) await run(namespace, name, script);
    expect((await namespace.event('peer', 'NotVerified')).message).toContain('port 8080 of the simulated pod plain');
    expect((await namespace.event('skipped', 'NotRun')).message).toContain('"migrate" was not run');
    const warnings = (await namespace.untilAll(Event, () => true))
      .filter(({ reason }) => reason === 'NotVerified' || reason === 'NotRun')
      .map(({ involvedObject, reason }) => `${involvedObject.name?.split('-')[0]} ${reason}`);
    expect(new Set(warnings)).toEqual(new Set(['peer NotVerified', 'skipped NotRun']));
  },

  async 'pods from before the cluster was copied are reached, under their policy'(namespace) {
    const [open, closed] = ['open', 'closed'].map((name) => `${name}.${earlierNamespace}`);
    // A copy starts their containers again.
    const script = `until nc -z -w 1 ${open} 80; do sleep 1; done; echo reached; ${get(`${closed}`)}`;
    expect(await run(namespace, 'client', script)).toEqual(failed(/^reached\n/));
  },
};

/** It has its objects before the cases begin, and before a fork or backup is made. */
export const earlierNamespace = 'earlier';

export async function createEarlierObjects(namespace: CaseNamespace): Promise<void> {
  await namespace.create(networkPolicy('closed', {}));
  for (const name of ['open', 'closed']) await namespace.create(service(name), pod(name, listening, onFirstNode));
  await readyEndpoints(namespace, 2);
}
