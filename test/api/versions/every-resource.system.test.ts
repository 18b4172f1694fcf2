import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  type ApiObject,
  apiVersionOf,
  type FieldType,
  KubernetesRelease,
  kubernetesVersions,
  type ResourceInfo,
  ResourceTable,
  releaseOf,
  servedRows,
  storedRowOf,
} from '@orrery/api';
import type { TestCluster } from '@orrery/testing';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { sampleOf } from '../contract/samples.ts';
import { allApis, asTable, startApiServer } from './api-server.ts';

describe.each([...kubernetesVersions])('Kubernetes %s with all APIs [1 of versions]', (version) => {
  const table = ResourceTable.builtIn(KubernetesRelease.of({ kubernetesVersion: version }));
  const rows = servedRows(table, ['api/all=true']).filter(({ verbs }) => verbs.includes('patch'));
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startApiServer(version, allApis);
    await cluster.raw.post('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
  });
  afterAll(() => cluster.close());

  it('creates, applies, patches, prints and deletes every resource', async () => {
    for (const [index, row] of rows.entries()) {
      const sample = sampleOf(row, { name: `sample-${index}`, namespace: 'default', number: index + 1 }) as ApiObject;
      const {
        apiVersion,
        kind,
        metadata: { name },
      } = sample;
      const scope = row.namespaced ? '/namespaces/default' : '';
      const requests = new ResourceRequests(
        cluster,
        `/${row.group ? 'apis' : 'api'}/${apiVersion}${scope}/${row.resource}`,
      );
      await requests.create(sample);
      await requests.apply(name, { apiVersion, kind, metadata: { name, labels: { applied: 'yes' } } });
      const patched = await requests.strategicPatch(name, { metadata: { labels: { patched: 'yes' } } });
      expect(patched).toMatchObject({ apiVersion, kind, metadata: { labels: { applied: 'yes', patched: 'yes' } } });
      if (row.subresources.some((part) => part.name === 'status')) await requests.get(`${name}/status`);
      expect((await cluster.raw.get(`${requests.path}/${name}`, asTable)).body.rows).toHaveLength(1);
      await requests.delete(name);
    }
  });

  it('stores each resource as a type that has all its fields', () => {
    // Events and autoscalers have conversions that rename fields.
    const converted = table.all().filter((row) => row.version !== row.storage.version && row.group !== 'autoscaling');
    const lost = converted.flatMap((row) => {
      const stored = new Set(fieldPaths(storedRowOf(table, row)));
      return fieldPaths(row).flatMap((path) => (stored.has(path) ? [] : `${apiVersionOf(row)} ${row.kind}${path}`));
    });
    // Upstream removed these in 1.35, without a successor.
    const removed = /v1alpha3 DeviceTaintRule\.spec\.deviceSelector\.(deviceClassName|selectors)/;
    expect(lost.filter((path) => !removed.test(path))).toEqual([]);
  });
});

/** Without the levels in which resource.k8s.io/v1beta1 differs. */
function fieldPaths(row: ResourceInfo, type: FieldType = { kind: 'object', typeName: row.typeName }): string[] {
  if (type.kind === 'list') return fieldPaths(row, type.items);
  if (type.kind === 'map') return fieldPaths(row, type.values);
  if (type.kind !== 'object') return [''];
  return [...releaseOf(row).types.get(type.typeName).fields.values()].flatMap((field) =>
    fieldPaths(row, field.type).map((path) => (/^(exactly|basic)$/.test(field.name) ? path : `.${field.name}${path}`)),
  );
}
