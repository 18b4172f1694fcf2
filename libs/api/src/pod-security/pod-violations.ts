import { defaultRelease } from '../release/kubernetes-release.ts';
import type { CheckedPod, PodCheck, Violation } from './check.ts';
import { type StandardCheck, standardChecks } from './checks.ts';
import type { PodSecurityLevel, PodSecurityStandard } from './policy.ts';

/** What a pod, or the template of one, does that a standard forbids. A release knows no standard newer than its own. */
export function podViolations(
  pod: CheckedPod,
  { level, version }: PodSecurityStandard,
  release = defaultRelease,
): Violation[] {
  const latest = Number(release.version.split('.')[1]);
  return checksOf(level, version === 'latest' ? latest : Math.min(version, latest))
    .map((check) => check(pod))
    .filter((violation) => violation !== undefined);
}

/** `host namespaces, privileged` */
export function violationReasons(violations: readonly Violation[]): string {
  return violations.map(({ reason }) => reason).join(', ');
}

/** `host namespaces (hostPID=true), privileged (container "a" must not …)` */
export function violationDetails(violations: readonly Violation[]): string {
  return violations.map(({ reason, detail }) => (detail === '' ? reason : `${reason} (${detail})`)).join(', ');
}

function checksOf(level: PodSecurityLevel, version: number): PodCheck[] {
  if (level === 'privileged') return [];
  const inLevel = standardChecks.filter((check) => level === 'restricted' || check.level === 'baseline');
  const current = inLevel
    .map((check) => ({ ...check, check: checkAt(check, version) }))
    .filter(({ check }) => check !== undefined);
  const needless = new Set(current.map(({ overrides }) => overrides));
  return current.flatMap(({ id, check }) => (check === undefined || needless.has(id) ? [] : [check]));
}

function checkAt({ since }: StandardCheck, reached: number): PodCheck | undefined {
  return since.findLast(([minor]) => minor <= reached)?.[1];
}
