import type { DescribedRule } from '../engine/rule.ts';
import { accessAdvice } from './advice/access-advice.ts';
import { configurationAdvice } from './advice/configuration-advice.ts';
import { networkAdvice } from './advice/network-advice.ts';
import { podAdvice } from './advice/pod-advice.ts';
import { customResourceRule } from './custom/custom-resource-rule.ts';
import { wellKnownResourceRules } from './custom/well-known-resource-rules.ts';
import { finalizerRule } from './deletion/finalizer-rule.ts';
import { namespaceRule } from './deletion/namespace-rule.ts';
import { extensionRules } from './extension/extension-rules.ts';
import { helmReleaseRules } from './extension/helm-release-rules.ts';
import { deniedAccountRule, deniedPodRule, rejectedCreationRule } from './history/request-rules.ts';
import { unwatchedRule } from './history/unwatched-rule.ts';
import { writePatternRule } from './history/write-pattern-rule.ts';
import { gatewayRules } from './network/gateway-rules.ts';
import { ingressRules } from './network/ingress-rules.ts';
import { routeRules } from './network/route-rules.ts';
import { serviceRules } from './network/service-rules.ts';
import { nodeRule } from './nodes/node-rule.ts';
import { deletedPodRule } from './pods/deleted-pod.ts';
import { podRule } from './pods/pod-rule.ts';
import { autoscalerRule } from './policy/autoscaler-rule.ts';
import { disruptionBudgetRules } from './policy/disruption-budget-rules.ts';
import { signingRequestRule } from './policy/signing-request-rule.ts';
import { storageRules } from './storage/storage-rules.ts';
import { daemonSetRule } from './workloads/daemon-set-rule.ts';
import { deploymentRules } from './workloads/deployment-rules.ts';
import { jobRules } from './workloads/job-rules.ts';
import { statefulSetRule } from './workloads/stateful-set-rule.ts';

/** Of two equally bad findings, that of the earlier rule leads. */
export const allRules: readonly DescribedRule[] = [
  namespaceRule,
  finalizerRule,
  deniedPodRule,
  podRule,
  deletedPodRule,
  nodeRule,
  ...deploymentRules,
  statefulSetRule,
  daemonSetRule,
  ...jobRules,
  deniedAccountRule,
  rejectedCreationRule,
  unwatchedRule,
  ...storageRules,
  ...serviceRules,
  ...ingressRules,
  ...gatewayRules,
  ...routeRules,
  autoscalerRule,
  ...disruptionBudgetRules,
  signingRequestRule,
  ...extensionRules,
  ...helmReleaseRules,
  ...wellKnownResourceRules,
  customResourceRule,
  writePatternRule,
];

/** These find only notes, so they run only for an object that is asked about, and may scan the cluster. */
export const adviceRules: readonly DescribedRule[] = [
  ...podAdvice,
  ...networkAdvice,
  ...accessAdvice,
  ...configurationAdvice,
];
