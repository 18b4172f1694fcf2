/** @needs kubectl */
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  type ApiObject,
  ConfigMap,
  CustomResourceDefinition,
  Deployment,
  Pod,
  type ResourceType,
  Secret,
} from '@orrery/api/objects';
import { startPastApiServer } from '@orrery/apiserver';
import { resolveKind, resolveObject } from '@orrery/history';
import { MemoryLogger, SeededRandom, systemHost } from '@orrery/runtime';
import { type PastCluster, startCluster, type TestCluster } from '@orrery/testing';
import { cronTabDefinition } from '../support/cron-tab-definition.ts';
import { deployment } from '../support/deployment.fixture.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { run } from '../support/orrery-command.ts';

const CronTab: ResourceType<ApiObject> = { group: 'stable.example.com', version: 'v1', resource: 'crontabs' };
const key = (name: string) => ({ namespace: 'default', name });
const encryption = `kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources: [{resources: [secrets], providers: [{aesgcm: {keys: [{name: a, secret: "${Buffer.alloc(32).toString('base64')}"}]}}]}]
`;

let folder: string;
let cluster: TestCluster;
/** Five minutes after `web` was created. The Deployment has been scaled since, and the rest deleted. */
let past: PastCluster;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'orrery-past-'));
  writeFileSync(join(folder, 'encryption.yaml'), encryption);
  cluster = await startCluster({ settings: { apiserver: { encryption: { path: join(folder, 'encryption.yaml') } } } });
  const { api } = cluster;
  await api.create(Deployment, deployment('web', 3));
  await api.create(Secret, { metadata: key('token'), stringData: { word: 'sesame' } });
  await cluster.apply([cronTabDefinition]);
  await cluster.apply([
    { apiVersion: 'stable.example.com/v1', kind: 'CronTab', metadata: key('nightly'), spec: { cronSpec: '0 0 * * *' } },
  ]);
  await cluster.time.advance(5 * 60_000);
  const { metadata } = await api.create(ConfigMap, { metadata: key('settings'), data: { color: 'red' } });
  await api.patch(Deployment, key('web'), { type: 'merge', body: { spec: { replicas: 1 } } });
  await api.patch(Secret, key('token'), { type: 'merge', body: { stringData: { word: 'other' } } });
  await api.delete(ConfigMap, key('settings'));
  await api.delete(CustomResourceDefinition, { namespace: '', name: cronTabDefinition.metadata.name ?? '' });
  await cluster.time.advance(2 * 60_000);
  past = await cluster.at(metadata.resourceVersion ?? '');
  writeFileSync(join(folder, 'kubeconfig'), await past.kubeconfig());
}, 30_000);

afterAll(async () => {
  await cluster.close();
  rmSync(folder, { recursive: true });
});

describe('cluster.at', () => {
  it('serves the objects and CRDs of its revision', async () => {
    expect((await past.api.list(Pod, { labelSelector: 'app=web' })).items).toHaveLength(3);
    expect(await past.api.get(CronTab, key('nightly'))).toMatchObject({ spec: { replicas: 1 } });
    expect(await past.api.getSubresource(Deployment, key('web'), 'scale')).toMatchObject({ spec: { replicas: 3 } });
    const now = await cluster.at('now');
    expect((await now.api.list(Pod, { labelSelector: 'app=web' })).items).toHaveLength(1);
    await expect(now.api.list(CronTab)).rejects.toMatchObject({ status: { code: 404 } });
  });

  it("counts durations back by the cluster's clock", async () => {
    expect((await (await cluster.at('3m')).api.get(Deployment, key('web')))?.spec?.replicas).toBe(3);
    await expect(cluster.at('1h')).rejects.toThrow(/is before the recording, which covers revision/);
    await expect(cluster.at('yesterday')).rejects.toThrow('"yesterday" is not a point in time');
    await expect(cluster.at(1e9)).rejects.toThrow('is after the recording');
  });

  it('sends the initial events of a watch, and ends it on close', async () => {
    const watched = await cluster.at(past.revision);
    const names: string[] = [];
    for await (const event of await watched.api.watch(Deployment, {
      namespace: 'default',
      resourceVersion: '0',
      signal: new AbortController().signal,
    })) {
      if (event.type !== 'ADDED') continue;
      names.push(event.object.metadata.name);
      void watched.close();
    }
    expect(names).toEqual(['web']);
  });

  it('rejects writes, and names its revision', async () => {
    const message = `the cluster at revision ${past.revision} \\(.*Z\\) is read-only`;
    await expect(past.api.delete(Deployment, key('web'))).rejects.toThrow(new RegExp(message));
    await expect(past.api.create(ConfigMap, { metadata: key('new') })).rejects.toThrow(new RegExp(message));
  });

  it("decrypts with the cluster's keys", async () => {
    expect((await past.api.get(Secret, key('token')))?.data).toEqual({ word: btoa('sesame') });
  });

  it('without keys, rejects only requests for encrypted objects', async () => {
    const host = systemHost({ dataFolder: folder, logger: new MemoryLogger() });
    const server = await startPastApiServer({ history: await cluster.recording(), revision: past.revision, host });
    try {
      await expect(server.api.list(Secret)).rejects.toThrow(/is encrypted: reading it needs an encryption conf/);
      expect((await server.api.list(Secret, { namespace: 'kube-public' })).items).toEqual([]);
      expect(await server.api.get(ConfigMap, key('settings'))).toMatchObject({ data: { color: 'red' } });
    } finally {
      await server.close();
    }
  });
});

describe('the HTTPS port of a past cluster', () => {
  const get = async (withCredentials: boolean) => {
    const config = await past.kubeconfig();
    const field = (name: string) => new RegExp(`${name}: (.*)`).exec(config)?.[1] ?? '';
    const pem = (name: string) => Buffer.from(field(`${name}-data`), 'base64');
    const options = {
      agent: false,
      ca: pem('certificate-authority'),
      ...(withCredentials && { cert: pem('client-certificate'), key: pem('client-key') }),
      headers: { accept: 'application/vnd.kubernetes.protobuf' },
    };
    const [response] = await once(request(`${field('server')}/api/v1/pods`, options).end(), 'response');
    return { status: response.statusCode, body: await text(response) };
  };

  it('serves protobuf', async () => {
    expect(await get(true)).toEqual({ status: 200, body: expect.stringMatching(/^k8s.*PodList.*web-/s) });
  });

  it('rejects clients without its credentials', async () => {
    expect((await get(false)).status).toBe(401);
  });
});

describe('kubectl on a past cluster', () => {
  const kubectl = async (args: string) => {
    const env = { ...process.env, HOME: folder, KUBECONFIG: join(folder, 'kubeconfig') };
    const { stdout, stderr } = await run(kubectlPath(), args.split(' '), { env });
    return stdout + stderr;
  };

  it.each([
    ['get pods --chunk-size=1', /^NAME +READY +STATUS +RESTARTS +AGE\n(web-\S+ +1\/1 +Running +0 +(5m|4m59s)\n){3}$/],
    ['get ct', /nightly +0 0 \* \* \* +(5m|4m59s)/],
    ['describe deployment web', /3 desired.*Scaled up replica set/s],
    ['explain crontab.spec.cronSpec', /When it runs/],
    ['auth can-i list secrets --as=nobody', /^no/],
    ['scale deployment web --replicas=9', /Forbidden.*revision \d+ .* is read-only/],
    ['logs deployment/web', /log is not available: this is a recording of API objects at revision \d+/],
    ['exec deployment/web -- true', /exec is not available: this is a recording of API objects at revision \d+/],
    ['get --raw /api/v1/namespaces/default/configmaps?resourceVersion=2&resourceVersionMatch=Exact', /"items":\[\]/],
  ])('%s', async (args, output) => {
    expect(await kubectl(args)).toMatch(output);
  });
});

describe('cluster.diff and cluster.why', () => {
  it('show changed fields, with Secret values masked', async () => {
    const changes = String(await cluster.diff(past.revision, 'now', { namespace: 'default' }));
    expect(changes).toContain('- configmaps default/settings\n');
    expect(changes).toMatch(/~ deployments.apps default\/web\n.* {4}spec.replicas: 3 → 1\n/s);
    expect(changes).toContain('~ secrets default/token\n    data.word: changed (masked)');
    expect(changes).not.toContain(btoa('sesame'));
    expect((await cluster.diff(past.revision, 'now', { type: CronTab })).objects).toMatchObject([{ type: 'DELETED' }]);
  });

  it("lead from a deleted pod to the user's request", async () => {
    const deleted = (await cluster.diff(past.revision, 'now', { type: Pod })).objects[0];
    const chain = await cluster.why(Pod, key(deleted?.name ?? ''));
    expect(chain.origin).toBe('user');
    expect(String(chain)).toMatch(
      /system:admin patched Deployment default\/web\n│ +spec.replicas: 3 → 1\n.*deleted Pod/s,
    );
  });

  it('explain one field as of a moment', async () => {
    const { steps } = await cluster.why(Deployment, key('web'), 'spec.replicas', { at: past.revision });
    expect(steps).toMatchObject([{ type: 'ADDED', cause: { user: 'system:admin' } }]);
  });
});

describe('KIND/NAME', () => {
  const resolve = async (typed: string, namespace = 'default') => {
    const history = await cluster.recording();
    return resolveObject(history, typed, namespace, (await history.span()).last.revision);
  };

  it.each([
    ['deploy/web', 'deployments'],
    ['Deployment/web', 'deployments'],
    ['deployments.apps/web', 'deployments'],
    ['deployment.v1.apps/web', 'deployments'],
    ['no/node-1', 'nodes'],
    ['cm/settings', 'configmaps'],
    ['ct/nightly', 'crontabs'],
    ['crontab.stable/nightly', 'crontabs'],
  ])('resolves %s', async (typed, resource) => {
    expect(await resolve(typed)).toMatchObject({ resource, namespace: resource === 'nodes' ? '' : 'default' });
  });

  it.each([
    ['web', 'default', '"web" is not KIND/NAME'],
    ['deploymnet/web', 'default', 'no resource type "deploymnet"; did you mean deployments.apps?'],
    ['release/shop', 'default', 'for a Helm release'],
    ['deploy.batch/web', 'default', 'no resource type "deploy.batch"'],
    ['deploy/wbe', 'default', 'is not in the recording; did you mean deploy/web?'],
    ['deploy/web', 'shop', 'did you mean deploy/web -n default?'],
    ['pod/web', 'default', 'did you mean pod/web-'],
  ])('rejects %s in %s', async (typed, namespace, message) => {
    await expect(resolve(typed, namespace)).rejects.toThrow(message);
  });

  it('takes both groups of Events for one resource', async () => {
    const stored = await resolveKind(await cluster.recording(), 'events.events.k8s.io', past.revision);
    expect(stored).toEqual({ group: '', resource: 'events', namespaced: true });
  });

  it('fails only with HistoryError, whatever the text', async () => {
    const random = new SeededRandom(1);
    const pieces = ['/', '/', '.', 'po', 'ct', 'v1', 'apps', 'web', '', ' ', '*', '\0', '\ud800', '__proto__'];
    for (let round = 0; round < 200; round += 1) {
      const typed = Array.from({ length: random.integer(6) }, () => pieces[random.integer(pieces.length)]).join('');
      await expect(resolve(typed)).rejects.toMatchObject({ name: 'HistoryError' });
    }
  });
});
