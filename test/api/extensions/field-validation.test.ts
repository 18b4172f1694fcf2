import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type RawAnswer, startCluster, type TestCluster } from '@orrery/testing';
import { TestNamespace } from '../../support/test-namespace.ts';
import { refusal } from './refusal.ts';
import { allowAll, TestDefinition } from './test-definition.ts';

const text = { type: 'string' };
const specProperties = {
  driver: text,
  departure: { type: 'string', pattern: '^[0-2][0-9]:[0-5][0-9]$' },
  stops: {
    type: 'array',
    'x-kubernetes-list-map-keys': ['station', 'platform'],
    'x-kubernetes-list-type': 'map',
    items: {
      type: 'object',
      required: ['station', 'platform'],
      properties: { station: text, platform: { type: 'integer', format: 'int32' }, note: text },
    },
  },
};
const schemaOf = (spec: object) => ({ openAPIV3Schema: { type: 'object', properties: { spec } } });
const strictSchema = schemaOf({ type: 'object', properties: specProperties });

const rest = `
  departure: "07:45"
  stops:
  - station: Basel
    platform: 4
    note: on request`;

const deployment = (metadata: string, spec: string) => `{
  "apiVersion": "apps/v1",
  "kind": "Deployment",
  "metadata": {"name": "shop", ${metadata} "labels": {"app": "shop"}},
  "spec": {
    ${spec}
    "selector": {"matchLabels": {"app": "shop"}},
    "template": {
      "metadata": {"labels": {"app": "shop"}},
      "spec": {"containers": [{"name": "shop", "image": "registry.test/shop:1"}]}
    }
  }
}`;

const strict = 'fieldManager=planner&fieldValidation=Strict';

describe('field validation', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'] });
  });
  afterAll(() => cluster.close());

  async function create(namespace: string, body: string): Promise<RawAnswer> {
    const tested = await TestNamespace.create(cluster, namespace, { serviceAccount: false });
    return cluster.raw.post(`${tested.path('apps/v1/deployments')}?${strict}`, body);
  }

  it('names a misspelled and a repeated field of a Deployment in one error', async () => {
    const body = deployment('', '"replikas": 4, "paused": true, "paused": false,');
    expect((await refusal(create('duplicate-fields', body))).message).toContain(
      'strict decoding error: unknown field "spec.replikas", duplicate field "spec.paused"',
    );
  });

  it('names a misspelled field in the metadata of a Deployment', async () => {
    const body = deployment('"lables": {},', '');
    expect((await refusal(create('unknown-metadata', body))).message).toContain(
      'strict decoding error: unknown field "metadata.lables"',
    );
  });

  /** Applies YAML to an object that is not there yet, of a kind with such a schema. */
  async function apply(name: string, schema: object, body: string): Promise<RawAnswer> {
    const subresources = { status: {} };
    const definition = await TestDefinition.create(cluster, {
      name,
      versions: [
        { name: 'v1beta1', served: true, storage: false, subresources, schema },
        { name: 'v1', served: true, storage: true, subresources, schema },
      ],
    });
    const start = `\napiVersion: ${definition.apiVersion()}\nkind: ${definition.kind}\nmetadata:\n  name: morning\n`;
    const path = `${definition.requests().path}/morning?${strict}`;
    return cluster.raw.request('PATCH', path, `${start}${body}`, { contentType: 'application/apply-patch+yaml' });
  }

  it('lets a strict apply create a custom resource that fits its schema', async () => {
    const { status } = await apply('train', strictSchema, `spec:\n  driver: Ada${rest}`);
    expect(status).toBe(201);
  });

  it('keeps any field of a schemaless custom resource', async () => {
    const { status, body } = await apply('tram', allowAll, `spec:\n  livery: green${rest}`);
    expect(status).toBe(201);
    expect(body.spec.livery).toBe('green');
  });

  it('rejects an apply with a top-level field that the schema lacks', async () => {
    const body = `fare: free\nspec:\n  driver: Ada${rest}`;
    const { message } = await refusal(apply('shuttle', strictSchema, body));
    expect(message).toContain('.fare: field not declared in schema');
  });

  it('checks metadata even where the spec preserves unknown fields', async () => {
    const template = {
      type: 'object',
      'x-kubernetes-embedded-resource': true,
      properties: { metadata: { type: 'object', properties: { name: text } }, spec: { type: 'object' } },
    };
    const schema = schemaOf({
      type: 'object',
      'x-kubernetes-preserve-unknown-fields': true,
      properties: { template, ...specProperties },
    });
    const body = `  lables: none
spec:
  template:
    apiVersion: rail.test/v1
    kind: Coach
    metadata:
        nickname: diner
        name: dining-car
        namespace: default
  driver: Ada${rest}`;
    const { message } = await refusal(apply('sleeper', schema, body));
    // The API does not define which of two undeclared fields is reported.
    expect(message).toMatch(
      /\.spec\.template\.metadata\.nickname: field not declared in schema|\.metadata\.lables: field not declared in schema/,
    );
  });

  it('reports the line of a repeated YAML key', async () => {
    const schema = schemaOf({
      type: 'object',
      'x-kubernetes-preserve-unknown-fields': true,
      properties: specProperties,
    });
    const body = `spec:\n  livery: green\n  driver: Ada\n  driver: Grace${rest}`;
    const { message } = await refusal(apply('railcar', schema, body));
    expect(message).toContain('line 9: key "driver" already set in map');
  });
});
