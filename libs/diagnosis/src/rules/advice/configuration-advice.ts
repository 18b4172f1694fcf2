import {
  ConfigMap,
  configMapNamesOf,
  defaultStorageClass,
  labelSelectorMatcher,
  Pod,
  Quantity,
  ResourceQuota,
  StorageClass,
} from '@orrery/api/objects';
import { isImportPlaceholder } from '@orrery/api/simulation';
import { type DescribedRule, type Finding, note, ruleFor } from '../../engine/rule.ts';
import { listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { podTemplateOf, selectedWorkloads } from '../relations/selected-pods.ts';

/** Nine tenths of what the API server accepts. */
const largeConfigMapLength = 0.9 * 2 ** 20;

export const configurationAdvice: readonly DescribedRule[] = [
  ruleFor(
    ConfigMap,
    {
      notes: [
        'no data, or nearly too much',
        'no pod or workload that uses it',
        'a Corefile that changes how Services resolve',
      ],
    },
    configMapNotes,
  ),
  ruleFor(ResourceQuota, { notes: ['a resource that is used up'] }, quotaNote),
  ruleFor(StorageClass, { notes: ['several default classes', 'no provisioner'] }, storageClassNotes),
];

function configMapNotes(configMap: ConfigMap, view: ClusterView): Finding[] {
  const { metadata, data = {}, binaryData } = configMap;
  const { namespace = '', name } = metadata;
  if (metadata.deletionTimestamp || isImportPlaceholder(configMap)) return [];
  const users = [...selectedWorkloads(view, namespace, labelSelectorMatcher({})), ...view.list(Pod, namespace)];
  const isUsed = users.map(podTemplateOf).some(({ spec }) => spec && configMapNamesOf(spec).includes(name));
  const override = data.Corefile?.split('\n').find((line) => /^\s*(rewrite|template)\s.*\bsvc\b/.test(line));
  return [
    Object.keys({ ...data, ...binaryData }).length === 0 && note('Empty', 'is empty'),
    Object.values(data).join('').length > largeConfigMapLength && note('Large', 'is close to the limit of 1 MiB'),
    !isUsed && view.isListed(Pod, namespace) && note('Unused', 'is not referenced by any pod or workload'),
    override && note('DnsOverride', `changes how CoreDNS resolves Services: ${override}`),
  ].flatMap((finding) => finding || []);
}

/** A full quota becomes a problem of the workload that it blocks. */
function quotaNote({ status }: ResourceQuota): Finding | undefined {
  const full = Object.entries(status?.hard ?? {}).flatMap(([resource, hard]) => {
    const used = status.used?.[resource] ?? '0';
    return Quantity.parse(used).compare(Quantity.parse(hard)) >= 0 ? `${resource} (${used} of ${hard})` : [];
  });
  return full.length > 0 ? note('QuotaFull', `is used up for ${listText(full)}`) : undefined;
}

function storageClassNotes(storageClass: StorageClass, view: ClusterView): Finding[] {
  const defaults = view.list(StorageClass).filter((one) => defaultStorageClass([one]));
  return [
    defaults.length > 1 &&
      defaults.includes(storageClass) &&
      note(
        'SeveralDefaults',
        `is one of ${defaults.length} default classes; new PVCs get ${defaultStorageClass(defaults)?.metadata.name}`,
      ),
    storageClass.provisioner === 'kubernetes.io/no-provisioner' &&
      note('NoProvisioner', 'provisions nothing, so each PVC needs an existing PersistentVolume'),
  ].flatMap((finding) => finding || []);
}
