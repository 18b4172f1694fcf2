import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  CustomResourceDefinition,
  isBefore,
  type KubernetesVersion,
  kubernetesVersions,
  ValidatingAdmissionPolicy,
} from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';

const apiOnly = { services: ['storage', 'apiserver'], nodes: 0 } as const;
const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const admission = '/apis/admissionregistration.k8s.io/v1';
const policies = `${admission}/validatingadmissionpolicies`;
const metadata = { name: 'a' };
const ruled = (rule: string) => ({ 'x-kubernetes-validations': [{ rule }] });

function crd(schema: object) {
  const versions = [
    { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', ...schema } } },
  ];
  return {
    metadata: { name: 'things.example.com' },
    spec: { group: 'example.com', scope: 'Cluster', names: { plural: 'things', kind: 'Thing' }, versions },
  };
}

function policy(expression: string) {
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }];
  return { metadata, spec: { matchConstraints: { resourceRules }, validations: [{ expression }] } };
}

function webhook(expression: string) {
  const call = {
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
    clientConfig: { service: { name: 'a', namespace: 'a' } },
  };
  return { metadata, webhooks: [{ name: 'a.example.com', ...call, matchConditions: [{ name: 'a', expression }] }] };
}

/** `accepted` with the warnings, or the message of the rejection. */
async function send(cluster: TestCluster, path: string, body: object, method = 'POST'): Promise<string> {
  const contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const response = await cluster.raw.request(method, path, body, { contentType });
  return response.status < 300 ? ['accepted', ...response.warnings].join(': ') : response.body.message;
}

describe.each([...kubernetesVersions])('Kubernetes %s [1 of versions]', (version) => {
  let cluster: TestCluster;
  const dryRun = (path: string, body: object) => send(cluster, `${path}?dryRun=All`, body);
  const accepted = /^accepted$/;
  const changes = (since: KubernetesVersion, before: RegExp, after = accepted) =>
    isBefore(version, since) ? before : after;

  beforeAll(async () => {
    cluster = await startCluster({
      services: ['storage', 'apiserver', 'controller-manager'],
      controllers: ['validatingadmissionpolicy-status-controller'],
      nodes: 0,
      version,
    });
  });
  afterAll(() => cluster.close());

  it.each<[string, KubernetesVersion, RegExp]>([
    ["isSemver('1.0.0')", '1.34', /undeclared reference to 'isSemver'/],
    ['[1].sortBy(x, x) == [1]', '1.35', /undeclared reference to 'sortBy'/],
    ['[1].includes(1)', '1.38', /undeclared reference to 'includes'/],
  ])('compiles %s from %s', async (expression, since, error) => {
    const expected = changes(since, error);
    expect(await dryRun(crds, crd(ruled(expression)))).toMatch(expected);
    expect(await dryRun(policies, policy(expression))).toMatch(expected);
    expect(await dryRun(`${admission}/validatingwebhookconfigurations`, webhook(expression))).toMatch(expected);
  });

  it('compiles device selectors', async () => {
    const selectors = [{ cel: { expression: "cel.bind(d, device.driver, [d].sort() == ['a'])" } }];
    const outcome = await dryRun('/apis/resource.k8s.io/v1/deviceclasses', { metadata, spec: { selectors } });
    expect(outcome).toMatch(changes('1.34', /could not find/, changes('1.35', /reference to 'sort'/)));
  });

  it('drops unknown keywords of nested schemas', async () => {
    const list = { type: 'array', items: { type: 'string', optional: true } };
    const { body } = await cluster.raw.post(`${crds}?dryRun=All`, crd({ properties: { list } }));
    expect(body.spec.versions[0].schema.openAPIV3Schema.properties.list.items).toEqual({ type: 'string' });
  });

  it('estimates costs', async () => {
    const port = { 'x-kubernetes-int-or-string': true, maxLength: 10, ...ruled('self.contains(self)') };
    expect(await dryRun(crds, crd({ properties: { port } }))).toMatch(changes('1.34', /exceeds budget/));
    expect(await dryRun(crds, crd(ruled('self.metadata.name.contains(self.metadata.name)')))).toMatch(
      changes('1.37', /exceeds budget/),
    );
  });

  it('validates custom resources by the formats that it knows, and warns of others', async () => {
    const properties = {
      name: { type: 'string', format: 'k8s-short-name' },
      count: { type: 'integer', format: 'int32' },
      list: { type: 'array', minItems: 1, items: { type: 'string' } },
      word: { type: 'string', minLength: 2 },
      never: { type: 'string', ...ruled('false') },
    };
    const thing = (fields: object) =>
      dryRun('/apis/example.com/v1/things', { apiVersion: 'example.com/v1', kind: 'Thing', metadata, ...fields });

    expect(await send(cluster, crds, crd({ properties }))).toMatch(
      version === '1.34' ? /unrecognized format/ : accepted,
    );
    await cluster.waitFor(
      CustomResourceDefinition,
      { namespace: '', name: 'things.example.com' },
      (one) => !!one?.status.conditions?.length,
    );

    expect(await thing({ name: 'A_' })).toMatch(changes('1.35', accepted, /k8s-short-name/));
    expect(await thing({ count: 2 ** 33 })).toMatch(changes('1.36', accepted, /int32/));
    expect(await thing({ count: 'x' })).toMatch(changes('1.34', /"null": some validation/, /null: some validation/));
    expect(await thing({ list: [] })).toMatch(
      changes('1.38', /should have at least 1 items/, /Too few: 0: must have at least 1 item$/),
    );
    expect(await thing({ word: 'a' })).toMatch(
      changes('1.38', /should be at least 2 chars long/, /word: Too short: must be at least 2 characters$/),
    );
    expect((await thing({ count: 1.5 })).includes('Checked value')).toBe(!isBefore(version, '1.36'));
    expect(await thing({ never: 'x' })).toMatch(changes('1.35', /Invalid value: "string"/, /Invalid value: "x"/));
    await cluster.raw.request('DELETE', `${crds}/things.example.com`);
    await cluster.waitFor(CustomResourceDefinition, { namespace: '', name: 'things.example.com' }, (one) => !one);
  });

  it("bounds the cost of a URL's part by the URL from 1.38", async () => {
    const link = { type: 'string', maxLength: 200, ...ruled("url(self).getHostname().matches('^[a-z.]+$')") };
    const { spec } = crd({ properties: { link } });
    const links = { metadata: { name: 'things.example.org' }, spec: { ...spec, group: 'example.org' } };
    expect(await dryRun(crds, links)).toMatch(changes('1.38', /exceeds budget/));
  });

  it('type-checks policies against its own fields', async () => {
    await send(cluster, policies, policy('has(object.spec.hostnameOverride)'));
    const checked = await cluster.waitFor(
      ValidatingAdmissionPolicy,
      { namespace: '', ...metadata },
      (one) => !!one?.status?.typeChecking,
    );
    expect(checked?.status.typeChecking?.expressionWarnings ?? []).toHaveLength(version === '1.33' ? 1 : 0);
    await cluster.raw.request('DELETE', `${policies}/${metadata.name}`);
  });

  it('enforces its own Pod Security Standards as the latest', async () => {
    await send(cluster, '/api/v1/namespaces', {
      metadata: { name: 'a', labels: { 'pod-security.kubernetes.io/enforce': 'baseline' } },
    });
    await send(cluster, '/api/v1/namespaces/a/serviceaccounts', { metadata: { name: 'default' } });
    const pod = (spec: object, container = {}) =>
      dryRun('/api/v1/namespaces/a/pods', {
        metadata,
        spec: { containers: [{ name: 'c', image: 'i', ...container }], ...spec },
      });

    expect(await pod({}, { livenessProbe: { tcpSocket: { host: 'h', port: 1 } } })).toMatch(
      changes('1.34', accepted, /baseline:latest/),
    );
    expect(await pod({ securityContext: { sysctls: [{ name: 'net.ipv4.tcp_notsent_lowat', value: '1' }] } })).toMatch(
      changes('1.37', /forbidden sysctls/),
    );
  });
});

it('a stored expression stays updatable where a new one does not compile', async () => {
  const objects = [
    [crds, crd(ruled('[1].includes(1)'))],
    [policies, policy('[1].includes(1)')],
  ] as const;
  const old = await startCluster({ ...apiOnly, version: '1.38' });
  for (const [path, object] of objects) await send(old, path, object);
  await old.close();

  const cluster = await startCluster({ ...apiOnly, version: '1.37', disks: old.disks, seed: 2 });
  try {
    for (const [path, object] of objects) {
      const labelled = { metadata: { labels: { a: 'b' } } };
      expect(await send(cluster, `${path}/${object.metadata.name}`, labelled, 'PATCH')).toBe('accepted');
      expect(await send(cluster, path, object)).toContain("undeclared reference to 'includes'");
    }
  } finally {
    await cluster.close();
  }
});
