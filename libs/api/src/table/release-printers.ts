import type {
  CustomResourceDefinition,
  DeviceTaintRule,
  PodCertificateRequest,
  StorageVersionMigration,
} from '../generated/kinds.ts';
import { type Feature, releaseOf } from '../release/kubernetes-release.ts';
import { qualifiedResource, type ResourceInfo } from '../resource/resource-table.ts';
import { ageOf } from './human-duration.ts';
import {
  ageColumn,
  columnPrinter,
  createdAtColumn,
  flagColumn,
  nameColumn,
  type Printer,
  textColumn,
  wide,
} from './printer.ts';
import { podCertificateRequestColumns } from './security-printers.ts';
import { labelsText } from './selector-text.ts';

/** The printer of a kind whose columns differ in the row's release from those of the default one. */
export function releasePrinterOf(info: ResourceInfo): Printer | undefined {
  const [feature, printer] = printers[qualifiedResource(info)] ?? [];
  return feature !== undefined && releaseOf(info).has(feature) ? printer : undefined;
}

const printers: Readonly<Record<string, readonly [Feature, Printer]>> = {
  'customresourcedefinitions.apiextensions.k8s.io': [
    'crdColumnsShowGroupScopeAndVersions',
    columnPrinter<CustomResourceDefinition>(
      nameColumn,
      textColumn('Scope', 'Cluster or Namespaced.', ({ spec }) => spec.scope),
      textColumn('Versions', 'The versions that are served.', servedVersions),
      createdAtColumn,
      wide(textColumn('Group', 'The API group.', ({ spec }) => spec.group)),
      wide(textColumn('Kind', 'The kind of the custom resources.', ({ spec }) => spec.names?.kind)),
      wide(
        textColumn('ShortNames', 'The short names of the resource.', ({ spec }) => spec.names?.shortNames?.join(',')),
      ),
      wide(
        flagColumn('Established', 'Whether the resource is served.', (crd) =>
          trueConditions(crd).includes('Established'),
        ),
      ),
    ),
  ],
  'devicetaintrules.resource.k8s.io': [
    'deviceTaintRulesAreStable',
    columnPrinter<DeviceTaintRule>(
      nameColumn,
      textColumn('Key', 'The key of the taint.', ({ spec }) => spec.taint?.key),
      textColumn('Value', 'The value of the taint.', ({ spec }) => spec.taint?.value),
      textColumn('Effect', 'The effect on claims that do not tolerate it.', ({ spec }) => spec.taint?.effect),
      textColumn('TimeAdded', 'The age of the taint.', ({ spec }, nowMs) => ageOf(spec.taint?.timeAdded, nowMs)),
      ageColumn,
    ),
  ],
  'podcertificaterequests.certificates.k8s.io': [
    'podCertificateRequestsAreStable',
    columnPrinter<PodCertificateRequest>(
      ...podCertificateRequestColumns,
      textColumn('UnverifiedUserAnnotations', 'What the pod passes to the signer.', ({ spec }) =>
        labelsText(spec.unverifiedUserAnnotations),
      ),
    ),
  ],
  'storageversionmigrations.storagemigration.k8s.io': [
    'storageVersionMigrationsAreStable',
    columnPrinter<StorageVersionMigration>(
      { ...nameColumn, format: undefined },
      textColumn(
        'Resource',
        'The resource to migrate.',
        ({ spec }) => spec.resource && qualifiedResource(spec.resource),
      ),
      textColumn('Status', 'The state of the migration.', migrationState, 'Unknown'),
    ),
  ],
};

function servedVersions({ spec }: CustomResourceDefinition): string {
  const served = (spec.versions ?? []).filter((version) => version.served);
  return served
    .map(({ name, storage }) => (storage ? `${name}(storage)` : name))
    .sort()
    .join(',');
}

function migrationState(migration: StorageVersionMigration): string | undefined {
  return trueConditions(migration).findLast((type) => ['Running', 'Succeeded', 'Failed'].includes(type));
}

function trueConditions({ status: { conditions } }: CustomResourceDefinition | StorageVersionMigration): string[] {
  return (conditions ?? []).flatMap(({ type, status }) => (status === 'True' ? [type] : []));
}
