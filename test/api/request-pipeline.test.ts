import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { encodeProtobuf, protobufMediaType } from '@orrery/api';
import { HttpsCluster } from '../support/https-cluster.ts';
import { type ExchangeOptions, exchange } from '../support/https-exchange.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';
const limitRanges = '/api/v1/namespaces/default/limitranges';
const podTemplates = '/api/v1/namespaces/default/podtemplates';
const audit = {
  policy: {
    rules: [
      { level: 'RequestResponse' as const, resources: [{ group: '', resources: ['configmaps'] }] },
      {
        level: 'RequestResponse' as const,
        resources: [{ group: '', resources: ['podtemplates'] }],
        omitManagedFields: true,
      },
      { level: 'Metadata' as const, resources: [{ group: '', resources: ['limitranges'] }] },
    ],
  },
  path: 'audit.log',
};
const configMap = (name: string) => ({ kind: 'ConfigMap', apiVersion: 'v1', metadata: { name }, data: { a: '1' } });

/** What surrounds every request: identity, audit, fairness, limits, encodings. Over real HTTPS. */
describe('the request pipeline', () => {
  let cluster: HttpsCluster;
  beforeAll(async () => {
    cluster = await HttpsCluster.start({ settings: { apiserver: { audit } } });
  });
  afterAll(() => cluster.stop());

  const get = (path: string, headers: ExchangeOptions['headers'] = {}, rest: ExchangeOptions = {}) =>
    exchange(cluster, path, { headers, ...rest });
  const whoAmI = async (headers: Record<string, string | string[]>) => {
    const body = '{"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"}';
    const path = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
    return (await exchange(cluster, path, { method: 'POST', body, headers })).body;
  };

  it('acts as another user with all that he has', async () => {
    const { status } = await whoAmI({
      'Impersonate-User': 'jane',
      'Impersonate-Group': ['developers', 'testers, and others'],
      'Impersonate-Uid': '42',
      'Impersonate-Extra-Scopes': ['view', 'edit'],
      'Impersonate-Extra-Acme.com%2Fproject': 'some',
    });
    expect(status.userInfo).toEqual({
      username: 'jane',
      uid: '42',
      groups: ['developers', 'testers, and others', 'system:authenticated'],
      extra: { scopes: ['view', 'edit'], 'acme.com/project': ['some'] },
    });
  });

  it('gives an impersonated service account its groups', async () => {
    const { status } = await whoAmI({ 'Impersonate-User': 'system:serviceaccount:a:b' });
    expect(status.userInfo.groups).toEqual([
      'system:serviceaccounts',
      'system:serviceaccounts:a',
      'system:authenticated',
    ]);
  });

  it('authorizes the impersonated user, and whoever impersonates', async () => {
    const asJane = await get(configMaps, { 'Impersonate-User': 'jane' });
    expect([asJane.status, asJane.body.message]).toEqual([
      403,
      'configmaps is forbidden: User "jane" cannot list resource "configmaps" in API group "" in the namespace "default"',
    ]);
    const stranger = await get(
      configMaps,
      { 'Impersonate-Group': 'system:masters', 'Impersonate-User': 'x' },
      { as: 'nobody' },
    );
    expect([stranger.status, stranger.body.message]).toEqual([
      403,
      'users "x" is forbidden: User "system:anonymous" cannot impersonate resource "users" in API group "" at the cluster scope',
    ]);
    expect((await get(configMaps, { 'Impersonate-Group': 'a' })).status).toBe(400);
  });

  it('names each request, by the client’s name where it has one', async () => {
    expect((await get('/version')).headers['audit-id']).toMatch(/^[0-9a-f-]{36}$/);
    expect((await get('/version', { 'Audit-Id': 'mine' })).headers['audit-id']).toBe('mine');
  });

  it('writes down what the policy asks for', async () => {
    await exchange(cluster, configMaps, {
      method: 'POST',
      headers: { 'Audit-Id': 'audited', 'User-Agent': 'test/1' },
      body: '{"metadata":{"name":"audited"},"data":{"a":"1"}}',
    });
    await get('/api/v1/namespaces/default/secrets', { 'Audit-Id': 'not audited' });
    const events = await cluster.auditEvents(audit.path);
    expect(
      events.map(({ auditID, stage }) => `${auditID} ${stage}`).filter((line) => line.includes('audited')),
    ).toEqual(['audited RequestReceived', 'audited ResponseComplete']);
    expect(events.find(({ auditID, stage }) => auditID === 'audited' && stage === 'ResponseComplete')).toMatchObject({
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level: 'RequestResponse',
      requestURI: configMaps,
      verb: 'create',
      user: { username: 'kubernetes-admin', groups: ['system:masters', 'system:authenticated'] },
      sourceIPs: ['127.0.0.1'],
      userAgent: 'test/1',
      objectRef: { resource: 'configmaps', namespace: 'default', name: 'audited', apiVersion: 'v1' },
      responseStatus: { metadata: {}, code: 201 },
      requestObject: { metadata: { name: 'audited' }, data: { a: '1' } },
      responseObject: { kind: 'ConfigMap', metadata: { name: 'audited' } },
      annotations: { 'authorization.k8s.io/decision': 'allow' },
    });
  });

  it.each<[string, string, ExchangeOptions, object]>([
    [
      'a YAML body',
      configMaps,
      {
        method: 'POST',
        headers: { 'Content-Type': 'application/yaml' },
        body: 'metadata: {name: yaml}\ndata: {a: "1"}',
      },
      {
        objectRef: { resource: 'configmaps', namespace: 'default', name: 'yaml', apiVersion: 'v1' },
        requestObject: configMap('yaml'),
      },
    ],
    [
      'a protobuf body',
      configMaps,
      {
        method: 'POST',
        headers: { 'Content-Type': protobufMediaType },
        body: encodeProtobuf(configMap('proto')),
      },
      {
        objectRef: { resource: 'configmaps', namespace: 'default', name: 'proto', apiVersion: 'v1' },
        requestObject: configMap('proto'),
      },
    ],
    [
      'a name that the server makes',
      configMaps,
      { method: 'POST', body: '{"metadata":{"generateName":"made-"}}' },
      {
        objectRef: { resource: 'configmaps', namespace: 'default', apiVersion: 'v1' },
        requestObject: { kind: 'ConfigMap', apiVersion: 'v1', metadata: { generateName: 'made-' } },
      },
    ],
    [
      'a patch',
      `${configMaps}/yaml`,
      {
        method: 'PATCH',
        headers: { 'Content-Type': 'application/merge-patch+json' },
        body: '{"metadata":{"resourceVersion":null},"data":{"b":"2"}}',
      },
      {
        objectRef: { resource: 'configmaps', namespace: 'default', name: 'yaml', apiVersion: 'v1' },
        requestObject: { metadata: { resourceVersion: null }, data: { b: '2' } },
      },
    ],
    [
      'the options of a deletion',
      `${configMaps}/yaml`,
      { method: 'DELETE', body: '{"propagationPolicy":"Background"}' },
      {
        objectRef: { resource: 'configmaps', namespace: 'default', name: 'yaml', apiVersion: 'v1' },
        requestObject: { propagationPolicy: 'Background' },
      },
    ],
    [
      'the name alone at level Metadata',
      limitRanges,
      { method: 'POST', body: '{"metadata":{"name":"named"}}' },
      {
        objectRef: { resource: 'limitranges', namespace: 'default', name: 'named', apiVersion: 'v1' },
        requestObject: undefined,
      },
    ],
  ])('writes down what the client sent: %s', async (id, path, { headers, ...sent }, expected) => {
    await exchange(cluster, path, { ...sent, headers: { ...headers, 'Audit-Id': id } });
    const events = await cluster.auditEvents(audit.path);
    const complete = events.find(({ auditID, stage }) => auditID === id && stage === 'ResponseComplete');
    const { objectRef, requestObject } = complete ?? {};
    expect({ objectRef, requestObject }).toEqual(expected);
  });

  it.each<[string, string, ExchangeOptions, object]>([
    [
      'what is missing',
      `${limitRanges}/missing`,
      {},
      {
        responseStatus: {
          metadata: {},
          status: 'Failure',
          message: 'limitranges "missing" not found',
          reason: 'NotFound',
          details: { name: 'missing', kind: 'limitranges' },
          code: 404,
        },
        annotations: { 'authorization.k8s.io/decision': 'allow', 'authorization.k8s.io/reason': '' },
      },
    ],
    [
      'who is refused',
      limitRanges,
      { headers: { 'Impersonate-User': 'jane' } },
      {
        responseStatus: {
          metadata: {},
          status: 'Failure',
          message:
            'limitranges is forbidden: User "jane" cannot list resource "limitranges" in API group "" in the namespace "default"',
          reason: 'Forbidden',
          details: { kind: 'limitranges' },
          code: 403,
        },
        annotations: { 'authorization.k8s.io/decision': 'forbid', 'authorization.k8s.io/reason': '' },
      },
    ],
    [
      'which role allows it',
      limitRanges,
      { headers: { 'Impersonate-User': 'system:kube-controller-manager' } },
      {
        responseStatus: { metadata: {}, code: 200 },
        annotations: {
          'authorization.k8s.io/decision': 'allow',
          'authorization.k8s.io/reason':
            'RBAC: allowed by ClusterRoleBinding "system:kube-controller-manager" of ClusterRole "system:kube-controller-manager" to User "system:kube-controller-manager"',
        },
      },
    ],
  ])('says at level Metadata too %s', async (id, path, { headers, ...sent }, expected) => {
    await exchange(cluster, path, { ...sent, headers: { ...headers, 'Audit-Id': id } });
    const events = await cluster.auditEvents(audit.path);
    const complete = events.find(({ auditID, stage }) => auditID === id && stage === 'ResponseComplete');
    const { responseStatus, annotations } = complete ?? {};
    expect({ responseStatus, annotations }).toEqual(expected);
  });

  it.each([
    ['an object', `${podTemplates}/managed`, 'application/json'],
    ['a list', podTemplates, 'application/json'],
    ['a table', `${podTemplates}?includeObject=Object`, 'application/json;as=Table;g=meta.k8s.io;v=v1'],
  ])('leaves the managed fields of %s out where the policy says so', async (id, path, accept) => {
    const template = { metadata: {}, spec: { containers: [{ name: 'c', image: 'i' }] } };
    await exchange(cluster, podTemplates, {
      method: 'POST',
      body: JSON.stringify({ metadata: { name: 'managed' }, template }),
    });
    const { text } = await get(path, { Accept: accept, 'Audit-Id': id });
    expect(text).toContain('managedFields');
    const events = await cluster.auditEvents(audit.path);
    const complete = events.find(({ auditID, stage }) => auditID === id && stage === 'ResponseComplete');
    const written = JSON.stringify(complete?.responseObject);
    expect(written).toContain('"name":"managed"');
    expect(written).not.toContain('managedFields');
  });

  it('tells which flow a request belonged to', async () => {
    const schemas = (await get('/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas')).body.items;
    const uidOf = (name: string) =>
      schemas.find(({ metadata }: { metadata: { name: string } }) => metadata.name === name)?.metadata.uid;
    const flowOf = async (headers: Record<string, string>) =>
      (await get('/version', headers)).headers['x-kubernetes-pf-flowschema-uid'];
    expect(await flowOf({})).toBe(uidOf('exempt'));
    expect(await flowOf({ 'Impersonate-User': 'jane' })).toBe(uidOf('global-default'));
    const dump = (await get('/debug/api_priority_and_fairness/dump_priority_levels')).text;
    expect(dump).toMatch(/^PriorityLevelName, ActiveQueues, IsIdle, /);
    expect(dump).toMatch(/\nglobal-default, +0, +true, +false, /);
  });

  it.each([
    ['a shape that there is not', configMaps, { Accept: 'application/json;as=Nothing;g=meta.k8s.io;v=v1' }, 406],
    ['a media type that there is not', configMaps, { Accept: 'application/xml' }, 406],
    [
      'a table in protobuf',
      configMaps,
      { Accept: 'application/vnd.kubernetes.protobuf;as=Table;g=meta.k8s.io;v=v1' },
      406,
    ],
    ['one of several', configMaps, { Accept: 'application/xml, application/json;q=0.5' }, 200],
    ['a time that is none', `${configMaps}?timeout=soon`, {}, 400],
  ])('answers a request for %s', async (_, path, headers, status) => {
    const answer = await get(path, headers);
    expect(answer.status).toBe(status);
    if (status !== 200) expect(answer.body).toMatchObject({ kind: 'Status', status: 'Failure', code: status });
  });

  it('compresses what is large, for clients that can read it', async () => {
    for (const name of ['large-1', 'large-2']) {
      const body = JSON.stringify({ metadata: { name }, data: { text: 'x'.repeat(100_000) } });
      await exchange(cluster, configMaps, { method: 'POST', body });
    }
    const gzip = await get(configMaps, { 'Accept-Encoding': 'gzip' });
    expect(gzip.headers).toMatchObject({ 'content-encoding': 'gzip', vary: 'Accept-Encoding' });
    expect(gzip.bytes.length).toBeLessThan(10_000);
    const plain = await get(configMaps);
    expect(plain.headers['content-encoding']).toBeUndefined();
    // The lists differ in their resource version where something else was written in between.
    expect(JSON.parse(gunzipSync(gzip.bytes).toString('utf8')).items).toEqual(plain.body.items);
    const small = await get(`${configMaps}/audited`, { 'Accept-Encoding': 'gzip' });
    expect(small.headers['content-encoding']).toBeUndefined();
  });

  it('warns beside errors as well', async () => {
    const { raw } = cluster.cluster;
    const missing = await raw.get('/api/v1/namespaces/default/endpoints/nope');
    expect([missing.status, missing.warnings]).toEqual([
      404,
      ['v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice'],
    ]);
    const invalid = await raw.post(configMaps, { metadata: { name: 'Bad_' }, foo: 1 });
    expect([invalid.status, invalid.warnings]).toEqual([422, ['unknown field "foo"']]);
  });

  it('takes no body beyond its limit', async () => {
    const body = JSON.stringify({ metadata: { name: 'huge' }, data: { text: 'x'.repeat(3 * 1024 * 1024) } });
    const { status, body: answer } = await exchange(cluster, configMaps, { method: 'POST', body });
    expect([status, answer.reason, answer.message]).toEqual([
      413,
      'RequestEntityTooLarge',
      'Request entity is too large: limit is 3145728',
    ]);
  });

  it('is healthy, check by check', async () => {
    const { status, text } = await get('/readyz?verbose', {}, { as: 'nobody' });
    expect([status, text.split('\n')[0], text.trim().split('\n').at(-1)]).toEqual([
      200,
      '[+]ping ok',
      'readyz check passed',
    ]);
    expect(text).toContain('[+]etcd ok\n');
    expect((await get('/livez/etcd')).text).toBe('ok');
    expect((await get('/livez/poststarthook/bootstrap-controller')).text).toBe('ok');
  });

  it.each(['healthz', 'livez', 'readyz'])('lists upstream’s checks at /%s', async (endpoint) => {
    const hooks = `start-apiserver-admission-initializer generic-apiserver-start-informers start-apiextensions-informers
      start-apiextensions-controllers crd-informer-synced storage-readiness bootstrap-controller start-system-namespaces-controller
      start-service-ip-repair-controllers scheduling/bootstrap-system-priority-classes rbac/bootstrap-roles
      start-cluster-authentication-info-controller start-kube-aggregator-informers apiservice-registration-controller
      apiservice-status-local-available-controller apiservice-status-remote-available-controller
      kube-apiserver-autoregistration apiservice-openapi-controller`.split(/\s+/);
    const checks = ['ping', 'log', 'etcd', 'autoregister-completion', ...hooks.map((hook) => `poststarthook/${hook}`)];
    const lines = (await get(`/${endpoint}?verbose`)).text.split('\n');
    expect(lines).toEqual(expect.arrayContaining(checks.map((check) => `[+]${check} ok`)));
  });

  it('measures itself under upstream’s names', async () => {
    await exchange(cluster, configMaps, { method: 'POST', body: '{"metadata":{"name":"counted"}}' });
    const { text } = await get('/metrics');
    expect(text).toContain(
      'apiserver_request_total{verb="POST",dry_run="",group="",version="v1",resource="configmaps",subresource="",scope="resource",component="apiserver",code="201"}',
    );
    for (const name of [
      'apiserver_request_duration_seconds_bucket',
      'apiserver_request_sli_duration_seconds_bucket{verb="POST",group="",version="v1",resource="configmaps",subresource="",scope="resource",component="apiserver",le="1"}',
      'apiserver_current_inflight_requests{request_kind="mutating"}',
      'apiserver_flowcontrol_dispatched_requests_total{priority_level="exempt",flow_schema="exempt"}',
      'apiserver_storage_objects{resource="configmaps"}',
      'apiserver_audit_level_total{level="RequestResponse"}',
      'etcd_request_duration_seconds_bucket{operation="create",group="",resource="configmaps",le="0.005"}',
      'process_resident_memory_bytes',
    ]) {
      expect(text).toContain(`\n${name}`);
    }
  });
});
