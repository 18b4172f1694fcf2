import { lstatSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import type { Pod } from '@orrery/api/objects';
import { type Cri, CriError, containerStates } from '@orrery/cri';
import { simulatedMachine } from '@orrery/kubelet';
import { Container, ContainerStats, ContainerStatus } from '@orrery/proto/cri';
import { virtualHost } from '@orrery/runtime';
import { PodRuntime } from '../../apps/kubelet/src/cri/pod-runtime.ts';
import { LogRotation } from '../../apps/kubelet/src/logs/log-rotation.driver.ts';
import { UsageReader } from '../../apps/kubelet/src/stats/usage-reader.ts';

const labels = { 'io.kubernetes.pod.uid': 'uid', 'io.kubernetes.container.name': 'web' };
const containers = [
  Container.fromPartial({ id: 'second', labels, state: containerStates.running }),
  Container.fromPartial({ id: 'first', labels, state: containerStates.exited }),
];
/** `time.Time{}.UnixNano()` */
const goZeroTime = -6_795_364_578_871_345_152n;
const host = virtualHost({ seed: 1 });

/** Responds as cri-dockerd 0.4 does for a container that has restarted once. */
function criDockerd(logPath = ''): Cri {
  const responses: Partial<Cri> = {
    listPodSandbox: async () => ({ items: [] }),
    listContainers: async () => ({ containers }),
    containerStatus: async ({ containerId: id }) => {
      const { state } = containers.find((container) => container.id === id) ?? {};
      const finishedAt = id === 'first' ? 2_000_000n : goZeroTime;
      return { status: ContainerStatus.fromPartial({ id, labels, state, finishedAt, logPath }), info: {} };
    },
    listPodSandboxStats: () => Promise.reject(new CriError('unimplemented', 'not implemented')),
    listContainerStats: async () => ({
      stats: containers.map(({ id }) => ContainerStats.fromPartial({ attributes: { id, labels } })),
    }),
    reopenContainerLog: () => Promise.reject(new CriError('unknown', 'Docker cannot reopen logs')),
  };
  return responses as Cri;
}

describe('the kubelet on cri-dockerd', () => {
  it("takes Go's zero time as never", async () => {
    const read = await new PodRuntime(criDockerd()).read('uid');
    expect(read.containers.map(({ id, finishedAt }) => `${id} ${finishedAt}`).sort()).toEqual(['first 2', 'second 0']);
  });

  it('reports the usage of running containers only', async () => {
    const pod = { metadata: { name: 'web', uid: 'uid' }, spec: { containers: [] }, status: {} } as unknown as Pod;
    const node = { nodeName: 'node-1', clock: host.clock, machine: simulatedMachine, memoryCapacity: 2 ** 30 };
    const { pods } = await new UsageReader({ ...node, cri: criDockerd(), pods: () => [pod] }).read();
    expect(pods.flatMap((usage) => usage.containers.map(({ id }) => id))).toEqual(['second']);
  });

  it("leaves the rotation of Docker's logs to Docker [needs linux]", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'orrery-docker-log-'));
    try {
      const link = join(folder, '0.log');
      writeFileSync(join(folder, 'json.log'), 'x'.repeat(1000));
      symlinkSync(join(folder, 'json.log'), link);
      let reopened = 0;
      const cri = criDockerd(link);
      const counted: Cri = {
        ...cri,
        reopenContainerLog: (request) => {
          reopened++;
          return cri.reopenContainerLog(request);
        },
      };
      await new LogRotation(counted, { bytesMax: 10, filesMax: 2 }, host).rotateAll();
      expect([reopened, lstatSync(link).isSymbolicLink(), readdirSync(folder)]).toEqual([
        0,
        true,
        ['0.log', 'json.log'],
      ]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
