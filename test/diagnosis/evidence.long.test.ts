import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  type ApiObject,
  ConfigMap,
  Deployment,
  Pod,
  type ResourceType,
  Secret,
  ServiceAccount,
} from '@orrery/api/objects';
import { BusApiClient, HttpApiClient, readKubeconfig } from '@orrery/client';
import { diagnoseCluster, type ObjectId, objectId } from '@orrery/diagnosis';
import { fetchRequestLogs, openRecording } from '@orrery/history';
import { SystemTimers } from '@orrery/runtime';
import { startCluster, type TestCluster } from '@orrery/testing';

const namespace = 'default';
let cluster: TestCluster;
let directory: string;
const clients: HttpApiClient[] = [];

beforeAll(async () => {
  cluster = await startCluster({ skipIdle: true, nodes: 1, https: true, time: 'virtual', recorder: true });
  directory = await mkdtemp(join(tmpdir(), 'orrery-evidence-'));
  await cluster.time.advance('2s');
});
afterAll(async () => {
  for (const client of clients) client.close();
  await cluster.close();
  await rm(directory, { recursive: true });
});

const id = <T extends ApiObject>(type: ResourceType<T>, name: string) => objectId(type, namespace, name);
const revision = async () => (await (await cluster.recording()).span()).last.revision;
const explain = async (object: ObjectId, at?: number) => (await diagnosed(at)).explain(object);
const merge = <T extends ApiObject>(type: ResourceType<T>, name: string, body: object, api = cluster.api) =>
  api.patch(type, { namespace, name }, { type: 'merge', body });

async function diagnosed(at?: number) {
  return diagnoseCluster({ history: await cluster.recording(), at, nowMs: at ? undefined : cluster.time.now() });
}

function httpsClient(credentials: object): HttpApiClient {
  const client = new HttpApiClient({ ...readKubeconfig(cluster.kubeconfig ?? ''), ...credentials }, new SystemTimers());
  clients.push(client);
  return client;
}

const administrator = (user: string) => httpsClient({ impersonate: { user, groups: ['system:masters'] } });

async function deploy(name: string, container: object = {}): Promise<void> {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image: `${name}:1`, ...container }] } };
  await cluster.api.create(Deployment, {
    metadata: { namespace, name },
    spec: { selector: { matchLabels: labels }, template },
  });
  await cluster.time.advance('5s');
}

const reject = (name: string) =>
  expect(cluster.api.create(ConfigMap, { metadata: { namespace, name }, data: { 'a b': '' } })).rejects.toThrow(
    'is invalid',
  );

const allowViewing = (name: string) =>
  cluster.apply({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'RoleBinding',
    metadata: { name },
    subjects: [{ kind: 'ServiceAccount', namespace, name }],
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' },
  });

describe('rejected requests', () => {
  it('explain a missing object from their revision on, until it is created', async () => {
    const before = await revision();
    await cluster.api.create(ConfigMap, { metadata: { namespace, name: 'other' } });
    await reject('settings');
    const rejected = await revision();
    await cluster.api.create(ConfigMap, { metadata: { namespace, name: 'settings' } });
    await cluster.api.delete(ConfigMap, { namespace, name: 'settings' });

    expect((await explain(id(ConfigMap, 'settings'), rejected)).sentence).toMatch(
      /request by system:admin was rejected: .*"a b"/,
    );
    for (const at of [before, undefined])
      expect((await explain(id(ConfigMap, 'settings'), at)).cause.reason).toBe('NotFound');
  });

  it('reach an exported recording once, after the API server and the recorder were killed, and without Secret values', async () => {
    for (let attempt = 0; attempt < 3; attempt++) await reject('repeated');
    const secret = {
      metadata: { namespace, name: 'login', labels: { copy: 'open sesame' } },
      stringData: { password: 'open sesame' },
    };
    await expect(cluster.api.create(Secret, secret)).rejects.toThrow('open sesame');
    await cluster.time.advance('11s');
    for (const unit of ['apiserver-1', 'recorder-1']) await cluster.crash(unit);
    for (const unit of ['apiserver-1', 'recorder-1']) await cluster.start(unit);
    const file = join(directory, 'run.orrery');
    await cluster.saveRecording(file);

    const recorded = await diagnoseCluster({ history: await openRecording(file) });
    expect(recorded.view.observations.rejections?.filter(({ name }) => name === 'repeated')).toMatchObject([
      { count: 3 },
    ]);
    expect((await recorded.explain(id(Secret, 'login'))).cause.reason).toBe('CreationRejected');
    expect((await readFile(file)).includes('sesame')).toBe(false);
  });

  it("make RBAC the cause of a pod's repeated denials, until a role allows the request", async () => {
    await cluster.api.create(ServiceAccount, { metadata: { namespace, name: 'agent' } });
    const spec = { serviceAccountName: 'agent', containers: [{ name: 'app', image: 'agent' }] };
    for (const name of ['agent', 'bystander']) await cluster.api.create(Pod, { metadata: { namespace, name }, spec });
    await cluster.time.advance('5s');
    const request = { spec: { boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name: 'agent' } } };
    const issued: { status: { token: string } } = await cluster.api.createSubresource(
      ServiceAccount,
      { namespace, name: 'agent' },
      'token',
      request,
    );
    const agent = httpsClient({ clientCertificate: undefined, clientKey: undefined, bearerToken: issued.status.token });
    const deny = () => expect(agent.list(Pod, { namespace })).rejects.toThrow('forbidden');

    await deny();
    expect((await explain(id(Pod, 'agent'))).health).toBe('healthy');
    await deny();
    await deny();
    expect((await explain(id(Pod, 'agent'))).sentence).toContain(
      'ServiceAccount agent has no RBAC permission to list pods in the namespace default',
    );
    expect((await explain(id(Pod, 'bystander'))).health).toBe('healthy');

    await allowViewing('agent');
    expect(await explain(id(Pod, 'agent'))).toMatchObject({ health: 'healthy', notes: [] });
  });

  it('are known without a history, and what a client may not list is not called missing', async () => {
    await allowViewing('viewer');
    await reject('listed');
    const { bus, subjects, host } = await cluster.connect('reader');
    const api = new BusApiClient(bus, subjects, 'system:serviceaccount:default:viewer', host);
    const requestLogs = await fetchRequestLogs(bus, subjects);
    const listed = await diagnoseCluster({ api, namespace, requestLogs, nowMs: cluster.time.now() });

    expect(listed.unreadable).toContain('secrets');
    expect((await listed.explain(id(ConfigMap, 'listed'))).cause.reason).toBe('CreationRejected');
    expect((await listed.explain(id(Secret, 'any'))).cause.reason).toBe('NotListed');
    expect((await listed.explain(objectId(ConfigMap, 'kube-system', 'any'))).cause.reason).toBe('NotListed');
  });
});

describe('a custom resource [ordered]', () => {
  const Kiln: ResourceType<ApiObject> = { group: 'example.org', version: 'v1', resource: 'kilns' };
  const kiln = { group: 'example.org', kind: 'Kiln', namespace, name: 'big' };

  it('is a problem while nobody watches it in its namespace', async () => {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const versions = [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }];
    const spec = { group: 'example.org', scope: 'Namespaced', names: { plural: 'kilns', kind: 'Kiln' }, versions };
    await cluster.apply([
      {
        apiVersion: 'apiextensions.k8s.io/v1',
        kind: 'CustomResourceDefinition',
        metadata: { name: 'kilns.example.org' },
        spec,
      },
      { apiVersion: 'example.org/v1', kind: 'Kiln', metadata: { name: 'big' } },
    ]);
    expect((await explain(kiln)).health).toBe('progressing');
    await cluster.time.advance('70s');
    const sentence = 'Kiln big is not reconciled because no controller watches kilns.example.org.';
    expect(await explain(kiln)).toMatchObject({ health: 'problem', sentence });

    const operator = administrator('operator');
    await operator.watch(Kiln, {
      namespace: 'kube-system',
      timeoutSeconds: 20,
      resourceVersion: '0',
      signal: new AbortController().signal,
    });
    expect((await explain(kiln)).sentence).toContain('kilns.example.org in the namespace default');
    const events = await operator.watch(Kiln, {
      timeoutSeconds: 20,
      resourceVersion: '0',
      signal: new AbortController().signal,
    });
    const watched = await revision();
    await cluster.time.advance('21s');
    for await (const { type } of events) expect(type).not.toBe('ERROR');
    await cluster.time.advance('70s');
    expect((await explain(kiln, watched)).health).not.toBe('problem');
    expect((await explain(kiln)).sentence).toBe(sentence);
  });

  it('is in a hot loop if each write responds to the last, and not if it is only written often', async () => {
    const annotate = (pass: number, api = cluster.api) =>
      merge(Kiln, 'big', { metadata: { labels: { pass: `${pass}` } } }, api);
    for (let pass = 100; pass < 160; pass++) await annotate(pass);
    expect(JSON.stringify(await explain(kiln))).not.toContain('hot loop');

    const operator = administrator('operator');
    let passes = 0;
    for await (const _ of await operator.watch(Kiln, { resourceVersion: '0', signal: new AbortController().signal })) {
      if (passes === 60) break;
      await annotate(passes++, operator);
    }
    expect((await explain(kiln)).sentence).toMatch(/hot loop: operator.* 60 times .* changing metadata.labels.pass/);
  });
});

describe('the origin of a problem', () => {
  it('is the change of the image, and not a later request', async () => {
    await deploy('shop');
    const spec = { containers: [{ name: 'app', image: 'does-not-exist:2' }] };
    await merge(Deployment, 'shop', { spec: { template: { spec } } }, administrator('alice'));
    await cluster.time.advance('40s');
    await merge(Deployment, 'shop', { spec: { replicas: 8 } }, administrator('bob'));
    await cluster.time.advance('40s');
    const { origin } = await explain(id(Deployment, 'shop'));
    expect(origin).toMatchObject({ user: 'alice', text: expect.stringContaining('"shop:1" → "does-not-exist:2"') });
    await cluster.api.delete(Deployment, { namespace, name: 'shop' });
  });

  it('is the deletion of what a pod needs', async () => {
    await cluster.api.create(ConfigMap, { metadata: { namespace, name: 'prices' } });
    await deploy('till', { envFrom: [{ configMapRef: { name: 'prices' } }] });
    await administrator('carol').delete(ConfigMap, { namespace, name: 'prices' });
    await merge(Deployment, 'till', { spec: { replicas: 2 } });
    await cluster.time.advance('70s');
    expect((await explain(id(Deployment, 'till'))).origin?.text).toMatch(/^carol.* deleted ConfigMap prices$/);
    await cluster.api.delete(Deployment, { namespace, name: 'till' });
  });

  it.each([
    ['the creation of a workload that never worked', 'instant', 1, 'system:admin created Deployment instant'],
    ['unknown for one that worked for a while', 'later', 15, undefined],
  ])('is %s', async (_, name, seconds, text) => {
    await deploy(name, { command: ['sh', '-c', `echo out of ink; sleep ${seconds}; exit 3`] });
    const isCrashing = ({ metadata, status }: Pod) =>
      metadata.labels?.app === name &&
      status.containerStatuses?.some(({ restartCount, ready }) => restartCount > 1 && !ready);
    await cluster.waitForAll(Pod, (pods) => pods.some(isCrashing), { timeout: '10m' });
    const live = await diagnoseCluster({
      history: await cluster.recording(),
      logs: async ({ pod, container, previous }) =>
        (await cluster.logs({ namespace, name: pod }, { container, previous })).split('\n'),
    });
    const { sentence, origin } = await live.explain(id(Deployment, name));
    expect([sentence, origin?.text]).toEqual([expect.stringContaining('out of ink'), text]);
    await cluster.api.delete(Deployment, { namespace, name });
  });
});

it('finds a fight with an HPA 11 minutes later, and blames nothing from before a restore after it', async () => {
  await deploy('queue');
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'queue' };
  const spec = { minReplicas: 2, maxReplicas: 3, scaleTargetRef };
  await cluster.apply({
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'queue' },
    spec,
  });
  const scaleDown = async () => {
    await merge(Deployment, 'queue', { spec: { replicas: 1 } });
    await cluster.time.advance('20s');
  };
  await cluster.time.advance('20s');
  const snapshot = await cluster.snapshot();
  await scaleDown();
  expect((await explain(id(Deployment, 'queue'))).health).toBe('healthy');
  await scaleDown();
  await reject('discarded');
  await cluster.time.advance('11m');
  await (await cluster.chaos.inject({ kind: 'kill', podLabels: 'app=queue', container: '*' })).over();
  const before = await revision();
  await cluster.restore(snapshot);

  const [past, present] = [await diagnosed(before), await diagnosed()];
  expect((await past.explain(id(Deployment, 'queue'))).sentence).toMatch(
    /over spec.replicas: system:admin sets it to 1, and horizontal\S+ sets it to 2/,
  );
  expect((await past.explain(id(ConfigMap, 'discarded'))).health).toBe('problem');
  expect(past.view.observations.faults).toHaveLength(1);
  expect(present.view.observations).toMatchObject({ faults: [], rejections: [], writePatterns: new Map() });
});
