import { simulatedRuntimeName } from '@orrery/api/simulation';
import type { KubeletConfig } from '../kubelet-config.ts';
import type { ProbeNetwork } from '../probes/probe-network.ts';
import { ContainerExecution } from './container-execution.ts';
import { LocalExecution } from './local-execution.ts';
import { withLocalProbes } from './local-probe-network.ts';
import type { NodeExecution } from './pod-execution.ts';
import { resumeSandboxes } from './resume-sandboxes.ts';
import { SimulatedExecution } from './simulated-execution.ts';

/** The one place where the kubelet asks which runtime it has. */
export function chooseExecution(
  runtimeName: string,
  { localPods, runChecks = 'off' }: Pick<KubeletConfig, 'localPods' | 'runChecks'>,
  probeNetwork: ProbeNetwork,
): { readonly execution: NodeExecution; readonly probeNetwork: ProbeNetwork } {
  const onProgramsChanged = localPods && ((listener: () => void) => localPods.onChange(listener));
  if (runtimeName !== simulatedRuntimeName) {
    let restored = new Set<string>();
    const execution: NodeExecution = {
      onProgramsChanged,
      forPod: (context, uid) => new ContainerExecution(context, localPods, restored.delete(uid)),
      restartsAll(uids) {
        restored = new Set(uids);
      },
      usageTime: ({ real }) => real,
    };
    return { probeNetwork, execution };
  }
  return {
    probeNetwork: localPods ? withLocalProbes(probeNetwork, localPods) : probeNetwork,
    execution: {
      onProgramsChanged,
      forPod: (context) =>
        localPods ? new LocalExecution(context, runChecks, localPods) : new SimulatedExecution(context, runChecks),
      resumeSandboxes: (context, pods, hasWorker) => resumeSandboxes(context, pods, hasWorker, localPods),
    },
  };
}
