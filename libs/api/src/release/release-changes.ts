import type { VersionRange } from './versioned-fact.ts';

/** Behaviour that differs between versions without a feature gate, and the versions that have it. */
export const releaseChanges = {
  celCostBoundsObjectNames: { since: '1.37' },
  crdColumnsShowGroupScopeAndVersions: { since: '1.37' },
  tcpSendSysctlsAreSafe: { since: '1.37' },
} as const satisfies Record<string, VersionRange>;
