import { releaseChoiceOf } from '@orrery/api/basics';
import type { Logger } from '@orrery/runtime';
import type { ClusterShape } from '../cluster-plan/cluster-plan.ts';
import { nodeNames } from '../cluster-plan/node-hosts.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { historyAgeMs, historyBytes } from '../spec/history-limits.ts';
import { nodeMount } from '../spec/host-mappings.ts';
import { withoutUsual } from '../spec/spec-fields.ts';
import { apiChoices } from './api-choices.driver.ts';
import { etcdChoice } from './etcd-choice.driver.ts';
import { kubeletChoice } from './kubelet-choice.ts';
import { logChoice } from './log-choice.ts';
import { schedulerChoices } from './scheduler-choices.driver.ts';
import { tracingChoice } from './tracing-choice.ts';

/**
 * What `planCluster` makes of a specification, with its files read. The caller adds what its way to start decides, such as ports and add-ons. Throws
 * `UsageError`, and the errors of the files' readers.
 */
export function shapeOf(given: ClusterSpec, logger?: Pick<Logger, 'warn'>): ClusterShape {
  const spec = withoutUsual(given);
  const { historySize, historyAge, topology, cni } = spec;
  const etcd = etcdChoice(spec);
  return {
    ...spec,
    ...releaseChoiceOf(spec),
    containers: spec.containers === 'runc' ? 'runc' : 'simulated',
    topology: topology === 'ha' ? topology : undefined,
    cni: cni === 'none' ? cni : undefined,
    nodes: nodeNames(spec.nodes ?? 1, spec.nodeNames),
    storageReplicas: spec.storageReplicas ?? (topology === 'ha' ? 3 : 1),
    apiPort: spec.port ?? 6443,
    nodeMounts: spec.nodeMounts?.map((mapping) => nodeMount(mapping)),
    recorder: {
      ...(historySize !== undefined && { bytesMax: historyBytes(historySize) }),
      ...(historyAge !== undefined && { ageMaxMs: historyAgeMs(historyAge) }),
    },
    logCollector: logChoice(spec),
    api: apiChoices(spec, logger),
    scheduler: schedulerChoices(spec),
    ...kubeletChoice(spec),
    ...tracingChoice(spec),
    ...(etcd && { etcd }),
  };
}
