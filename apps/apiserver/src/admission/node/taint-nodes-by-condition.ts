import { isReady, Node } from '@orrery/api';
import { simulatedRuntimeName } from '@orrery/api/simulation';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { newObjectOf } from '../admission-subject.ts';

const notReady = { key: 'node.kubernetes.io/not-ready', effect: 'NoSchedule' };

/** Nothing is scheduled on a new node before the node controller has seen that it is ready. */
export class TaintNodesByCondition implements AdmissionPlugin {
  readonly name = 'TaintNodesByCondition';
  readonly about: AdmissionPlugin['about'] = [Node];

  admit(attributes: AdmissionAttributes): void {
    const node = newObjectOf(attributes, Node);
    if (node === undefined || isReadyInFleet(node, attributes)) return;
    const taints = node.spec?.taints ?? [];
    if (taints.some(({ key, effect }) => key === notReady.key && effect === notReady.effect)) return;
    node.spec = { ...node.spec, taints: [...taints, { ...notReady }] };
  }
}

/** A simulated kubelet that registers Ready and with its pod CIDR, which upstream's never does: the controller would only remove the taint again. */
function isReadyInFleet({ metadata, spec, status }: Node, { user }: AdmissionAttributes): boolean {
  return (
    user.name === `system:node:${metadata.name}` &&
    spec?.podCIDR !== undefined &&
    status?.nodeInfo?.containerRuntimeVersion?.startsWith(`${simulatedRuntimeName}:`) === true &&
    isReady({ status })
  );
}
