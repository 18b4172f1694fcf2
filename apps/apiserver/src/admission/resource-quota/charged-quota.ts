import {
  type Amounts,
  emptyObjectOf,
  FieldManager,
  formatAmounts,
  type ResourceInfo,
  type ResourceQuota,
  ResourceVersions,
  settableFields,
} from '@orrery/api';
import { formatTime, type Milliseconds } from '@orrery/runtime';

/** The quota with another usage, which the API server then manages: upstream charges by a status update. */
export async function chargedQuota(
  info: ResourceInfo,
  quota: ResourceQuota,
  used: Amounts,
  now: Milliseconds,
): Promise<ResourceQuota> {
  const { apiVersion } = quota;
  const manager = new FieldManager({
    apiVersion,
    subresource: 'status',
    // Quotas have one version.
    versions: new ResourceVersions(
      info,
      () => info,
      async (object) => object,
    ),
    settable: settableFields(info, 'status'),
    empty: emptyObjectOf(info, apiVersion),
  });
  const charged = { ...quota, status: { ...quota.status, used: formatAmounts(used) } };
  const managedFields = await manager.update(quota, charged, 'kube-apiserver', formatTime(now));
  return { ...charged, metadata: { ...quota.metadata, ...(managedFields && { managedFields }) } };
}
