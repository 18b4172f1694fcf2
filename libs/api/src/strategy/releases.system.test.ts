import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { applyDefaults } from '../defaulting/apply-defaults.ts';
import { fieldErrorText } from '../errors/field-error.ts';
import { applyMergePatch } from '../patch/merge-patch.ts';
import { KubernetesRelease } from '../release/kubernetes-release.ts';
import { type ResourceInfo, ResourceTable } from '../resource/resource-table.ts';
import type { ApiObject } from '../resource/resource-type.ts';
import { existsIn, isBefore, type KubernetesVersion, kubernetesVersions } from '../version/versioned-fact.ts';
import { strategyOf } from './strategy-of.ts';

interface Outcome {
  errors?: string[];
  warnings?: string[];
  stored?: Record<string, unknown>;
}

interface Case extends Partial<Record<'metadata' | 'spec' | 'status' | 'update' | 'report' | 'resize', object>> {
  name: string;
  gates?: Record<string, boolean>;
  /** The first and the last version to try. */
  from?: KubernetesVersion;
  until?: KubernetesVersion;
  since: KubernetesVersion;
  before?: Outcome;
  after?: Outcome;
}

const kinds: { kind: string; base?: object; cases: Case[] }[] = parse(
  readFileSync(new URL('./testdata/releases.yaml', import.meta.url), 'utf8'),
);
const context = { now: '2026-01-02T03:04:05Z', namespace: 'default', newUid: () => 'uid-1', nameSuffix: () => 'x' };
const versionsFrom = (since?: KubernetesVersion, until?: KubernetesVersion) =>
  kubernetesVersions.filter((one) => existsIn({ since, until }, one));

function rowOf(path: string, kubernetesVersion: string, featureGates?: Case['gates']): ResourceInfo {
  const [kind = '', version = '', group = ''] = path.split('/').reverse();
  const release = KubernetesRelease.of({ kubernetesVersion, featureGates });
  return { ...(ResourceTable.builtIn().byKind(group, version, kind) as ResourceInfo), release };
}

function patched(row: ResourceInfo, base: object, patch: object): ApiObject {
  const object = structuredClone(applyMergePatch(base, patch)) as ApiObject;
  applyDefaults(row, object);
  return object;
}

function create(row: ResourceInfo, base: object, { metadata, spec = {} }: Partial<Case>) {
  const object = patched(row, base, { metadata: { name: 'a', ...metadata }, spec });
  strategyOf(row).prepareForCreate(object, context);
  return { object, errors: strategyOf(row).validate(object) };
}

function update(row: ResourceInfo, old: ApiObject, spec: object) {
  const object = patched(row, old, { spec });
  strategyOf(row).prepareForUpdate(object, old, context);
  return { object, errors: strategyOf(row).validateUpdate(object, old) };
}

function submit(row: ResourceInfo, base: object, one: Case) {
  const created = create(row, base, one);
  const old = { ...created.object, ...(one.status && { status: one.status }) };
  if (one.report)
    return {
      object: old,
      errors: strategyOf(row).validateStatusUpdate(patched(row, old, { status: one.report }), old),
    };
  if (!one.resize) return one.update ? update(row, old, one.update) : created;
  const object = patched(row, old, { spec: one.resize });
  strategyOf(row).prepareForSubresourceUpdate?.('resize', object, old, context);
  return { object, errors: strategyOf(row).validateSubresourceUpdate?.('resize', object, old) ?? [] };
}

describe.each(kinds)('$kind by Kubernetes version', ({ kind, base = {}, cases }) => {
  it.each(cases)('$name: from $since, and accepted objects stay updatable', (one) => {
    for (const version of versionsFrom(one.from, one.until)) {
      const row = rowOf(kind, version, one.gates);
      const expected = (isBefore(version, one.since) ? one.before : one.after) ?? {};
      const containing = (parts: string[] = []) => [version, parts.map((part) => expect.stringContaining(part))];

      const { object, errors } = submit(row, base, one);

      expect([version, errors.map(fieldErrorText)]).toEqual(containing(expected.errors));
      if (errors.length > 0) continue;
      expect([version, strategyOf(row).warnings?.(object, undefined)]).toEqual(containing(expected.warnings));
      for (const [path, value] of Object.entries(expected.stored ?? {})) {
        if (value === null) expect(object).not.toHaveProperty(path);
        else expect(object).toHaveProperty(path, value);
      }
      expect(
        versionsFrom(version).flatMap((later) => update(rowOf(kind, later, one.gates), object, {}).errors),
      ).toEqual([]);
    }
  });
});

const containers = [{ name: 'c', image: 'i' }];
const template = { metadata: { labels: { app: 'a' } }, spec: { containers } };
const workload = { selector: { matchLabels: { app: 'a' } }, template };
const claimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

it.each([
  ['v1/ReplicationController', { spec: { selector: { 'my app': 'a' }, template } }],
  ['apps/v1/StatefulSet', { spec: { ...workload, volumeClaimTemplates: [{ spec: claimSpec }] } }],
  [
    'apps/v1/Deployment',
    { spec: { ...workload, template: { ...template, spec: { containers, runtimeClassName: '' } } } },
  ],
  ['apps/v1/ControllerRevision', { data: 'text' }],
  ['v1/ResourceQuota', { spec: { hard: { 'requests.ephemeral-storage': '1Gi' }, scopes: ['PriorityClass'] } }],
  ['v1/Node', { spec: { podCIDR: '10.1.0.1/24' }, status: { nodeInfo: { swap: { capacity: 0 } } } }],
  ['storage.k8s.io/v1/StorageClass', { provisioner: 'disks', allowedTopologies: [{}] }],
  ['storage.k8s.io/v1/CSIStorageCapacity', { storageClassName: 'fast', capacity: '-1' }],
  ['node.k8s.io/v1/RuntimeClass', { handler: 'vm', overhead: { podFixed: { cpu: '-1' } } }],
  ['discovery.k8s.io/v1/EndpointSlice', { addressType: 'IPv6', endpoints: [{ addresses: ['2001:DB8::1'] }] }],
])('a %s that only an earlier Orrery accepted stays updatable', (kind, base) => {
  const row = rowOf(kind, '1.36');
  const { object, errors } = create(row, base, {});

  expect(errors).not.toEqual([]);
  expect(update(row, object, { replicas: 2 }).errors).toEqual([]);
});

it('after an upgrade, an irregular address may move in its list, but no other may be added', () => {
  const spec = { ports: [{ port: 80 }], externalIPs: ['010.0.0.1'] };
  const { object } = create(rowOf('v1/Service', '1.35'), {}, { spec });

  const { errors } = update(rowOf('v1/Service', '1.36'), object, { externalIPs: ['010.0.0.2', '010.0.0.1'] });

  expect(errors).toMatchObject([{ field: 'spec.externalIPs[0]' }]);
});
