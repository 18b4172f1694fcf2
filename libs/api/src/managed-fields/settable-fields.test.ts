import { expect, it } from '@jest/globals';
import { invariant } from '@orrery/runtime';
import { KubernetesRelease } from '../release/kubernetes-release.ts';
import { ResourceTable } from '../resource/resource-table.ts';
import { FieldSet } from './field-set.ts';
import { fieldPath } from './path-element.ts';
import { settableFields } from './settable-fields.ts';

it.each([
  ['ServiceCIDR', '', 'networking.k8s.io', ['metadata', 'spec']],
  ['ServiceCIDR', 'status', 'networking.k8s.io', ['status']],
  ['ResourceClaim', 'status', 'resource.k8s.io', ['status']],
  ['CustomResourceDefinition', 'status', 'apiextensions.k8s.io', ['metadata', 'status']],
])('limits what a writer of %s/%s owns in 1.36', (kind, subresource, group, owned) => {
  const info = ResourceTable.builtIn(KubernetesRelease.of({ kubernetesVersion: '1.36' })).byKind(group, 'v1', kind);
  invariant(info, kind);
  const written = FieldSet.of(fieldPath('metadata'), fieldPath('spec'), fieldPath('status'));
  expect([...settableFields(info, subresource)(written).paths()]).toEqual(owned.map((name) => fieldPath(name)));
});
