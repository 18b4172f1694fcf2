import type { Pod, Probe } from '@orrery/api/objects';
import { type ContainerScript, hasBegun, readContainerScript } from '@orrery/api/simulation';
import type { Milliseconds } from '@orrery/runtime';
import type { ProbeResult } from '../probes/probe-run.ts';
import type { ProbeKind, Probing } from './pod-execution.ts';

/** The probes of a simulated container. */
export class ScriptedProbing implements Probing {
  readonly isRepeatable = true;
  private script: ContainerScript | undefined;
  /** From which `script` was parsed. */
  private annotations: object | undefined;

  constructor(
    readonly time: Probing['time'],
    readonly startedAt: Milliseconds,
    private readonly container: string,
    private readonly isImported: boolean,
  ) {}

  prescribed(pod: Pod, kind: ProbeKind, probe: Probe): ProbeResult | undefined {
    if (pod.metadata.annotations !== this.annotations) this.script = scriptOf(pod, this.container);
    this.annotations = pod.metadata.annotations;
    const failure = this.script && scriptedFailure(this.script, kind, probe, this.time.clock.now() - this.startedAt);
    return failure ?? (this.isImported ? importedSuccess(this.script, probe) : undefined);
  }
}

/** What rules and annotations say of a simulated container; `undefined` where the pod has no annotations. */
export function scriptOf({ metadata: { annotations } }: Pod, container: string): ContainerScript | undefined {
  return annotations && readContainerScript(container, annotations);
}

/** The failure that a simulated container's script prescribes for a probe; `undefined`: the probe is run. */
function scriptedFailure(
  script: ContainerScript,
  kind: ProbeKind,
  probe: Probe,
  ranFor: Milliseconds,
): ProbeResult | undefined {
  const output = script.probeFailures?.[kind];
  if (output !== undefined) return { kind: 'failure', output };
  if (kind !== 'readiness' && !script.isLive) return { kind: 'failure', output: 'the simulated container is not live' };
  // Probes over the network are refused by the runtime.
  if (probe.exec && !hasBegun(script.readyAfter, ranFor))
    return { kind: 'failure', output: 'the simulated container is not ready' };
  return undefined;
}

/** For a container that started in the original of an import. Its files, Secrets and other hosts stayed there, so probes of them pass, unless a rule responds. */
function importedSuccess(script: ContainerScript | undefined, probe: Probe): ProbeResult | undefined {
  const passes = probe.exec ? !script?.exec.length : (probe.httpGet ?? probe.tcpSocket)?.host && !script?.http.length;
  return passes ? { kind: 'success', output: '' } : undefined;
}
