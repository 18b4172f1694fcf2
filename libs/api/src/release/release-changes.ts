import type { VersionRange } from './versioned-fact.ts';

export interface ReleaseChange extends VersionRange {
  /** Absent from a cluster that names no version, which keeps what earlier releases of Orrery accepted and stored. */
  readonly onlyIfChosen?: true;
}

/** Behaviour that differs between versions without a feature gate, and the versions that have it. */
export const releaseChanges = {
  appArmorFieldsSetAnnotations: { until: '1.33' },
  autoscalerMaxReplicasIsRequired: { since: '1.36' },
  autoscalerReferencesNeedApiVersion: { since: '1.34' },
  celCostBoundsObjectNames: { since: '1.37' },
  containerRestartPolicyIsDroppedWhenDisabled: { since: '1.34' },
  crdColumnsShowGroupScopeAndVersions: { since: '1.37' },
  cronJobsDefaultPodConditionStatus: { since: '1.34', onlyIfChosen: true },
  csiDriverErrorsNameAttachRequired: { since: '1.38' },
  csiDriversDefaultPodScheduling: { since: '1.36', onlyIfChosen: true },
  csiDriversValidateTokenInSecrets: { since: '1.35', onlyIfChosen: true },
  deviceTaintRulesAreStable: { since: '1.37' },
  emptyDeviceSelectorsGetAWarning: { since: '1.38' },
  emptyPodResourcesDecideQosClass: { onlyIfChosen: true },
  emptySpreadSelectorMatchesAll: { since: '1.38' },
  externalIpsAreDeprecated: { since: '1.36' },
  headlessServicesWarnOfIgnoredFields: { since: '1.34' },
  incompletePoolFailsOnlyItsNodes: { since: '1.38' },
  initContainersCannotRestartOnResize: { since: '1.36', onlyIfChosen: true },
  irregularAddressesGetWarnings: { onlyIfChosen: true },
  memoryLimitsShrinkInPlace: { since: '1.34' },
  metricsApiIsStable: { since: '1.37' },
  missingCsiDriversPreventScheduling: { onlyIfChosen: true },
  podCertificateRequestsAreStable: { since: '1.37' },
  podResizesAreCheckedAgainstNodes: { since: '1.36' },
  podResourcesAreForbiddenOnWindows: { since: '1.34', onlyIfChosen: true },
  podsSkipScopedNameservers: { since: '1.38' },
  podUpdatesNeedDeclaredFeatures: { since: '1.35', onlyIfChosen: true },
  preemptionHonoursEmptyBudgetSelectors: { since: '1.38' },
  preferCloseIsDeprecated: { since: '1.35' },
  quotasWarnOfRequestsAboveLimits: { since: '1.35' },
  spreadLabelKeysAreValidatedLikeAffinity: { since: '1.34', onlyIfChosen: true },
  statefulSetsDefaultMaxUnavailable: { onlyIfChosen: true },
  statefulSetTemplatesAreValidated: { since: '1.34' },
  staticAdmissionNamesAreReserved: { since: '1.36', onlyIfChosen: true },
  storageClassUpdatesAreInvalid: { since: '1.36', onlyIfChosen: true },
  storageMigrationsReportProgress: { since: '1.37' },
  storageVersionMigrationsAreStable: { since: '1.37' },
  successStatusHasResourceVersion: { since: '1.38' },
  tcpSendSysctlsAreSafe: { since: '1.37' },
  userNamespacesForbidVolumeDevices: { since: '1.34', onlyIfChosen: true },
  volumeAttributesClassCanBeUnset: { since: '1.34', onlyIfChosen: true },
} as const satisfies Record<string, ReleaseChange>;
