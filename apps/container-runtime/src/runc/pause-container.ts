import { ContainerConfig } from '@orrery/proto/cri';
import type { SandboxRecord } from '../cri-service/records.ts';
import type { ContainerPlan } from '../cri-service/runtime-driver.ts';
import { defaultMaskedPaths, defaultReadonlyPaths } from './oci-spec.ts';

/**
 * Process 1 of a pod whose containers share their processes: it keeps the namespace and reaps orphans. It is a container without rights, since
 * the others can look into it. Its id is the sandbox'. `busybox`: the machine's static one.
 */
export function pauseContainer({ id, createdAt }: SandboxRecord, busybox: string): ContainerPlan {
  const nobody = { value: 65_535n };
  const config = ContainerConfig.fromPartial({
    command: ['/busybox', 'sh', '-c', 'while :; do /busybox sleep 2147483647 & wait; done', 'pause'],
    mounts: [{ hostPath: busybox, containerPath: '/busybox', readonly: true }],
    linux: {
      resources: { oomScoreAdj: -998n, cpuShares: 2n },
      securityContext: {
        runAsUser: nobody,
        runAsGroup: nobody,
        readonlyRootfs: true,
        noNewPrivs: true,
        capabilities: { dropCapabilities: ['ALL'] },
        maskedPaths: defaultMaskedPaths,
        readonlyPaths: defaultReadonlyPaths,
      },
    },
  });
  return { id, sandboxId: id, config, createdAt, logPath: '' };
}

/** What runc runs for a container whose binary a supervisor starts beside it. */
export function idleContainer(plan: ContainerPlan, busybox: string): ContainerPlan {
  const { command, args, mounts } = ContainerConfig.fromPartial({
    command: ['/busybox', 'sh', '-c', 'trap exit TERM; /busybox sleep 2147483647 & wait'],
    mounts: [{ hostPath: busybox, containerPath: '/busybox', readonly: true }],
  });
  return { ...plan, config: { ...plan.config, command, args, mounts } };
}
