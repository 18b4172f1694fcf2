import { apiVersionOf, existsIn, parseApiVersion, type ResourceInfo, ResourceTable } from '@orrery/api/objects';
import type { ManifestDocument } from '@orrery/manifests';
import { isNear } from '@orrery/runtime';
import type { Finding } from './finding.ts';

/** Why a cluster with the `served` built-in resources has no endpoint for an object whose CRD is not in the input. */
export function unservedKind({ apiVersion, kind }: ManifestDocument['object'], served: ResourceTable): Finding {
  const { group = '', version = '' } = parseApiVersion(apiVersion) ?? {};
  const all = ResourceTable.ofAnyVersion();
  const canBeCustom = group.includes('.') && all.preferredVersion(group) === undefined;
  const meant = all.all().find((row) => row.kind === kind && isMisspelling(group, row.group));
  if (canBeCustom && !meant) return { verdict: 'skipped', message: `the input has no CRD for ${kind} in ${group}` };
  const known = all.byKind(group, version, kind);
  const alike = served.all().filter((row) => row.kind.toLowerCase() === kind.toLowerCase());
  const other =
    alike.find((row) => row.group === meant?.group) ??
    alike[0] ??
    (known ? undefined : served.all().find((row) => row.group === group && isNear(kind, row.kind)));
  const advice = other ? `; use ${apiVersionOf(other)} ${other.kind}` : '';
  return {
    verdict: 'rejected',
    message: `${apiVersion} ${kind} is not served${known ? reason(known, served) : ''}${advice}`,
  };
}

/** The CRDs of Kubernetes' subprojects are in `x-k8s.io`. */
function isMisspelling(group: string, builtIn: string): boolean {
  return group === `${builtIn || 'core'}.k8s.io` || (isNear(group, builtIn) && !group.endsWith('.x-k8s.io'));
}

function reason(row: ResourceInfo, { release }: ResourceTable): string {
  if (!existsIn({ since: row.since }, release.version)) return ` before ${row.since}`;
  if (!existsIn(row, release.version)) return ` after ${row.until}`;
  const gate = release.disabledGate(row.gate);
  return ` without --runtime-config ${apiVersionOf(row)}=true${gate ? ` and --feature-gates ${gate}=true` : ''}`;
}
