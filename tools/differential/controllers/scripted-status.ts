import { createHash } from 'node:crypto';
import type { Node, Pod } from '@orrery/api/objects';

const capacity = { cpu: '4', memory: '16Gi', pods: '1000' };

/** `script` is `ready`, `not-ready` or a pressure condition. */
export function nodeStatus(script: string, now: string): Node['status'] {
  const conditions = ['MemoryPressure', 'DiskPressure', 'PIDPressure', 'Ready'].map((type) => ({
    type,
    status: (type === 'Ready' ? script !== 'not-ready' : script === type) ? 'True' : 'False',
    reason: 'Scripted',
    lastHeartbeatTime: now,
    lastTransitionTime: now,
  }));
  return { capacity, allocatable: capacity, conditions };
}

/** `script` is `unready`, `exit:CODE` or `restarts:COUNT`; with any other the pod is ready. */
export function podStatus({ metadata, spec }: Pod, script: string, now: string): object {
  const [verb = '', argument] = script.split(':');
  const number = Number(argument);
  const ready = !['unready', 'exit', 'restarts'].includes(verb);
  const [high, low] = createHash('sha256').update(metadata.name).digest();
  const ip = `10.244.${high}.${low}`;
  const terminalPhase = number === 0 ? 'Succeeded' : 'Failed';
  return {
    phase: verb === 'exit' ? terminalPhase : 'Running',
    podIP: ip,
    podIPs: [{ ip }],
    startTime: metadata.creationTimestamp,
    conditions: [{ type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: now }],
    containerStatuses: spec.containers.map(({ name, image }) => ({
      name,
      image,
      imageID: '',
      ready,
      restartCount: verb === 'restarts' ? number : 0,
      state:
        verb === 'exit'
          ? { terminated: { exitCode: number, startedAt: now, finishedAt: now } }
          : { running: { startedAt: now } },
    })),
  };
}
