import { expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import type { Kind } from '../protocol.ts';
import { RowStore } from '../rows/row-store.ts';
import { printerOf, storedKinds } from '../sources/kinds.ts';
import { applicationGraph } from './application-graph.ts';

function pod(namespace: string, name: string, phase: string, annotations = {}) {
  return { metadata: { namespace, name, annotations }, spec: { containers: [{ name: 'app' }] }, status: { phase } };
}

async function graphOf(pods: readonly object[], marked?: readonly string[]) {
  const kind = storedKinds([]).find(({ id }) => id === 'pods') as Kind;
  const store = new RowStore(await printerOf(kind));
  store.replace(pods.map((object) => store.printer.row(object as ApiObject, 0)));
  store.loading = false;
  return (await applicationGraph('', { kinds: async () => [kind], rows: async () => store }, marked))();
}

it('draws namespaces with failures first, and counts what is beyond its limit', async () => {
  const many = Array.from({ length: 400 }, (_, index) => pod('a', `pod-${index}`, 'Pending'));
  const graph = await graphOf([...many, pod('z', 'broken', 'Failed')]);

  expect(graph?.namespaces.map(({ namespace, nodes }) => `${namespace} ${nodes.length}`)).toEqual(['z 1', 'a 299']);
  expect(graph?.omitted).toBe(101);
});

it('draws what the diagnosis marks first, even if its name would put it beyond the limit', async () => {
  const many = Array.from({ length: 400 }, (_, index) => pod('z', `pod-${index}`, 'Pending'));
  const graph = await graphOf([pod('a', 'new', 'Pending'), ...many, pod('z', 'stuck', 'Pending')], ['/Pod/z/stuck']);

  expect(graph?.namespaces[0]?.nodes[0]?.name).toBe('stuck');
});

it("leaves out Orrery's pods, but not a user's in kube-system", async () => {
  const mirror = { 'kubernetes.io/config.source': 'orrery', 'kubernetes.io/config.mirror': '1' };
  const graph = await graphOf([
    pod('kube-system', 'scheduler-1', 'Running', mirror),
    pod('kube-system', 'agent', 'Running'),
  ]);

  expect(graph?.namespaces[0]?.nodes.map(({ name }) => name)).toEqual(['agent']);
});
