import { APIService, HorizontalPodAutoscaler, Pod } from '@orrery/api/objects';
import {
  type DescribedRule,
  type Finding,
  healthy,
  problem,
  progressing,
  ruleFor,
  unknown,
} from '../../engine/rule.ts';
import { conditionEvidence, conditionOf, type StatusCondition } from '../../engine/status.ts';
import { groupKindOf, idOf, idText, type ObjectId, objectId } from '../../model/object-id.ts';
import { counted } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { missingInNamespace } from '../network/service-backend.ts';
import { graceMs, problemAfter } from '../relations/grace-period.ts';
import { reportedText } from '../relations/reported-text.ts';
import { podTemplateOf } from '../relations/selected-pods.ts';

const symptom = 'cannot scale';
const metricsApis: Readonly<Record<string, string>> = {
  FailedGetResourceMetric: 'metrics.k8s.io',
  FailedGetContainerResourceMetric: 'metrics.k8s.io',
  FailedGetPodsMetric: 'custom.metrics.k8s.io',
  FailedGetObjectMetric: 'custom.metrics.k8s.io',
  FailedGetExternalMetric: 'external.metrics.k8s.io',
};

const finds = {
  problems: [
    'a missing target, resource request or metrics API',
    'no metrics for its pods',
    "another workload's pod that the selector matches",
  ],
  notes: ['replica limits', 'stabilization', 'a target that is scaled to zero'],
};

export const autoscalerRule: DescribedRule = ruleFor(HorizontalPodAutoscaler, finds, (autoscaler, view) => {
  const { spec, status } = autoscaler;
  const able = conditionOf(autoscaler, 'AbleToScale');
  if (able?.status === 'False') return unscalableTarget(autoscaler, able, view);
  const active = conditionOf(autoscaler, 'ScalingActive');
  const target = idText(targetOf(autoscaler));
  if (active?.reason === 'ScalingDisabled')
    return healthy(active.reason, `is inactive while ${target} is scaled to zero`);
  if (active?.status === 'False')
    return (
      foreignPod(autoscaler, active, view) ??
      missingRequest(autoscaler, active, view) ??
      withoutMetrics(autoscaler, active, view)
    );
  if (!able) return undefined;
  const limit = conditionOf(autoscaler, 'ScalingLimited');
  if (limit?.status === 'True' && limit.reason === 'TooManyReplicas') {
    return healthy(
      limit.reason,
      `holds ${target} at its maxReplicas of ${spec.maxReplicas}, although the metrics ask for more`,
    );
  }
  const text = `scales ${target} to ${counted(status.desiredReplicas ?? 0, 'replica')}`;
  const restraint = limit?.status === 'True' ? limit : able.reason?.endsWith('Stabilized') && able;
  return healthy('Scaling', reportedText(text, restraint || {}));
});

function targetOf({ metadata, spec: { scaleTargetRef } }: HorizontalPodAutoscaler): ObjectId {
  return objectId(groupKindOf(scaleTargetRef), metadata.namespace, scaleTargetRef.name);
}

function unscalableTarget(autoscaler: HorizontalPodAutoscaler, condition: StatusCondition, view: ClusterView): Finding {
  const { apiVersion = '', kind } = autoscaler.spec.scaleTargetRef;
  const target = targetOf(autoscaler);
  const finding = problemAfter(view, condition.lastTransitionTime, graceMs.reference);
  const details = { fields: ['spec.scaleTargetRef'], evidence: conditionEvidence(condition) };
  const reason = condition.reason ?? 'FailedGetScale';
  if (/" not found/.test(condition.message ?? '')) {
    if (view.find(target)) return progressing(reason, `has not yet seen ${idText(target)}`, details);
    const cause = missingInNamespace(view, target);
    if (cause) return finding(reason, symptom, { ...details, cause });
  }
  return finding(
    reason,
    `${symptom} ${kind} ${target.name} of apiVersion "${apiVersion}": ${condition.message}`,
    details,
  );
}

/** An autoscaler measures every pod that its target's selector matches, whoever owns it. */
function foreignPod(
  autoscaler: HorizontalPodAutoscaler,
  condition: StatusCondition,
  view: ClusterView,
): Finding | undefined {
  const [, resource, name = ''] =
    /missing request for (\S+) in container \S+ of Pod ([\w.-]+)/.exec(condition.message ?? '') ?? [];
  const pod = view.get(Pod, autoscaler.metadata.namespace, name);
  const target = view.find(targetOf(autoscaler));
  // The pods of a custom resource may have any owner.
  if (!pod || !target || groupKindOf(target).group !== 'apps') return undefined;
  const owner = view.controllerOf(pod);
  const owners = [pod, owner, owner && view.controllerOf(owner)];
  const top = owners.findLast(Boolean) ?? pod;
  if (owners.includes(target) || top.metadata.ownerReferences?.length) return undefined;
  const text = `has a selector that also matches Pod ${name}${owner ? ` of ${idText(idOf(top))}` : ''}, which has no ${resource} request`;
  return problem('FailedGetResourceMetric', `cannot compute the ${resource} utilization`, {
    cause: { object: idOf(target), reason: 'SelectorOverlaps', text },
    evidence: conditionEvidence(condition),
  });
}

function missingRequest(
  autoscaler: HorizontalPodAutoscaler,
  condition: StatusCondition,
  view: ClusterView,
): Finding | undefined {
  const [, resource, named] =
    /missing request for ([\w./-]+)(?: in container (\S+))?/.exec(condition.message ?? '') ?? [];
  const target = view.find(targetOf(autoscaler));
  if (!resource || !target) return undefined;
  const containers = podTemplateOf(target).spec?.containers ?? [];
  const index = containers.findIndex(
    ({ name, resources }) =>
      (named ?? name) === name && !resources?.requests?.[resource] && !resources?.limits?.[resource],
  );
  if (index < 0) return undefined;
  const text = `has no ${resource} request for container ${containers[index]?.name}`;
  const cause = {
    object: idOf(target),
    reason: 'MissingRequest',
    text,
    fields: [`spec.template.spec.containers[${index}].resources`],
  };
  return problem('FailedGetResourceMetric', `cannot compute the ${resource} utilization`, {
    cause,
    evidence: conditionEvidence(condition),
  });
}

function withoutMetrics(autoscaler: HorizontalPodAutoscaler, condition: StatusCondition, view: ClusterView): Finding {
  const { reason = 'ScalingInactive', message = '', lastTransitionTime } = condition;
  const evidence = conditionEvidence(condition);
  const group = metricsApis[reason];
  if (view.isImported && group && group !== 'metrics.k8s.io')
    return unknown(reason, `needs ${group}, which an imported cluster lacks`);
  // New pods have no metrics for a minute or two.
  if (/no metrics returned|did not receive metrics|no pods returned/.test(message)) {
    const finding = problemAfter(view, lastTransitionTime, graceMs.operation);
    return finding(reason, 'gets no metrics for its pods', {
      dependsOn: [targetOf(autoscaler)],
      isSymptom: true,
      evidence,
    });
  }
  const finding = problemAfter(view, lastTransitionTime, graceMs.controller);
  const dependsOn = view
    .list(APIService)
    .filter(({ spec }) => group && spec?.group === group)
    .map(idOf);
  if (
    group &&
    dependsOn.length === 0 &&
    /could not find the requested resource|no known available metric versions|no custom metrics API/.test(message)
  ) {
    const text = `no ${group === 'metrics.k8s.io' ? 'metrics-server' : 'metrics adapter'} serves the API ${group}`;
    return finding(reason, symptom, { cause: { reason: 'NoMetricsApi', text }, evidence });
  }
  return finding(reason, `${symptom}: ${message}`, { dependsOn, symptom, fields: ['spec.metrics'] });
}
