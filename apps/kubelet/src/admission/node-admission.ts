import { Node, type Pod } from '@orrery/api/objects';
import type { Lister } from '@orrery/client';
import { type PodFailure, rejection } from '../pod-lifecycle/pod-failure.ts';
import { isCritical } from '../pod-lifecycle/pod-shape.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { PodAllocations } from '../resize/pod-allocations.ts';
import { preempted, victimsFor } from './critical-preemption.ts';
import { placementFailure, stateFailure } from './node-fit.ts';
import { admissionFailure, portFailure, shortageFor } from './pod-admission.ts';
import { sysctlProblem } from './sysctls.ts';

/** Decides whether the node takes a new pod, and books its room. */
export class NodeAdmission {
  /** `end` resolves when nothing of a pod runs any more. */
  constructor(
    private readonly context: NodeContext,
    private readonly nodes: Lister<Node>,
    private readonly allocations: PodAllocations,
    private readonly end: (pod: Pod, failure: PodFailure) => Promise<void>,
  ) {}

  /** Undefined: the pod is taken. One that fits is booked before the call returns, so that pods are served in the order of their arrival. */
  async admit(pod: Pod): Promise<PodFailure | undefined> {
    return (await this.findRoom(pod)) ?? this.context.hardware.assign(pod);
  }

  private async findRoom(pod: Pod): Promise<PodFailure | undefined> {
    const { api, state, policy, sandbox } = this.context;
    const forbidden = sysctlProblem(pod, policy.allowedUnsafeSysctls, this.context.release);
    const refusal = forbidden
      ? rejection('SysctlForbidden', `forbidden sysctl: ${forbidden}`)
      : stateFailure(pod, state);
    if (refusal) return refusal;
    const key = { namespace: '', name: sandbox.nodeHostname };
    if (this.book(pod, this.nodes.get(key)) === undefined) return undefined;
    // A rejection is final, and the scheduler may have seen a newer node than the cache has.
    const node = await api.get(Node, key);
    const failure = this.book(pod, node);
    return failure?.reason.startsWith('OutOf') && isCritical(pod) && (await this.makeRoom(pod, node))
      ? undefined
      : failure;
  }

  private book(pod: Pod, node: Node | undefined): PodFailure | undefined {
    const failure =
      (node && placementFailure(pod, node)) ?? admissionFailure(pod, this.context.requests, this.allocatable(node));
    if (!failure) this.allocations.book(pod);
    return failure;
  }

  private async makeRoom(pod: Pod, node: Node | undefined): Promise<boolean> {
    const { requests, events } = this.context;
    const victims = victimsFor(
      pod,
      this.allocations.pods(),
      (freed) => !shortageFor(pod, requests, this.allocatable(node), freed),
    );
    if (!victims || portFailure(pod, requests)) return false;
    this.allocations.book(pod);
    for (const victim of victims) events.event(victim, 'Warning', preempted.reason, preempted.message);
    await Promise.all(victims.map((victim) => this.end(victim, preempted)));
    return true;
  }

  /** With the extended resources that others have written into the node's status. */
  private allocatable(node: Node | undefined): Record<string, string> {
    return { ...node?.status.allocatable, ...this.context.allocatable, ...this.context.state.devices.allocatable };
  }
}
