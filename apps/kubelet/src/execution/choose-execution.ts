import { simulatedRuntimeName } from '@orrery/api/simulation';
import type { KubeletConfig } from '../kubelet-config.ts';
import type { ProbeNetwork } from '../probes/probe-network.ts';
import { ContainerExecution } from './container-execution.ts';
import { LocalExecution } from './local-execution.ts';
import { withLocalProbes } from './local-probe-network.ts';
import { type NodeExecution, withOnlyHooks } from './pod-execution.ts';
import { resumeSandboxes, statefulPods } from './resume-sandboxes.ts';
import { SimulatedExecution } from './simulated-execution.ts';
import { SimulationNotices } from './simulation-notices.ts';

/** The one place where the kubelet asks which runtime it has. */
export function chooseExecution(
  runtimeName: string,
  {
    localPods,
    runChecks = 'strict',
    podsOutliveRuntime = false,
  }: Pick<KubeletConfig, 'localPods' | 'runChecks' | 'podsOutliveRuntime'>,
  probeNetwork: ProbeNetwork,
): { readonly execution: NodeExecution; readonly probeNetwork: ProbeNetwork } {
  const onProgramsChanged = localPods && ((listener: () => void) => localPods.onChange(listener));
  if (runtimeName !== simulatedRuntimeName) {
    let restored = new Set<string>();
    const execution: NodeExecution = {
      onProgramsChanged,
      forPod: (context, pod) =>
        withOnlyHooks(new ContainerExecution(context, pod, localPods, restored.delete(pod.metadata.uid))),
      restartsAll(uids) {
        restored = new Set(uids);
      },
      usageTime: ({ real }) => real,
    };
    return { probeNetwork, execution };
  }
  const node = { runChecks, podsOutliveRuntime, notices: new SimulationNotices() };
  return {
    probeNetwork: localPods ? withLocalProbes(probeNetwork, localPods) : probeNetwork,
    execution: {
      onProgramsChanged,
      forPod: (context) =>
        localPods
          ? withOnlyHooks(new LocalExecution(context, node, localPods))
          : withOnlyHooks(new SimulatedExecution(context, node)),
      statefulPods,
      resumeSandboxes: (context, pods, hasWorker) => resumeSandboxes(context, pods, hasWorker, localPods),
    },
  };
}
