import { mkdirSync, rmSync } from 'node:fs';
import type { RequestInterceptor } from '@orrery/apiserver';
import { certManagerAccount } from '@orrery/controller-manager';
import { ifAlive } from '@orrery/runtime';
import {
  assembleCluster,
  ClusterSnapshot,
  type TestCluster,
  type TestClusterOptions,
  type TestClusterParts,
} from '@orrery/testing';
import { hostEnv } from '../operator/operator-home.driver.ts';
import { OperatorPod } from '../operator/operator-pod.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { acquireRealNodes } from './real-nodes.driver.ts';

export interface ScenarioCluster {
  readonly cluster: TestCluster;
  /** `undefined` for an operator on the host. */
  readonly pod: OperatorPod | undefined;
  close(): Promise<void>;
}

interface ClusterChoice extends Pick<TestClusterOptions, 'from' | 'nodes' | 'seed'> {
  readonly interceptor?: RequestInterceptor;
}

/** The worker has a network of its own. With one port, the rules that a cluster leaves on the nodes lead to the next one's API server too. */
const realClusterOptions = {
  https: { apiPort: 6443 },
  controllers: ['*', certManagerAccount.controller],
} satisfies TestClusterOptions;

/** With `directory` as the operator's home, which is emptied. With real containers, it waits until the worker's previous cluster is closed. */
export async function startScenarioCluster(
  scenario: Scenario,
  directory: string,
  choice: ClusterChoice,
): Promise<ScenarioCluster> {
  if (!scenario.containers) return startOn(undefined, scenario, directory, choice);
  const nodes = await acquireRealNodes();
  try {
    const started = await startOn(nodes, scenario, directory, choice);
    return { ...started, close: () => started.close().finally(nodes.release) };
  } catch (error) {
    nodes.release();
    throw error;
  }
}

async function startOn(
  realNodes: TestClusterParts['realNodes'],
  scenario: Scenario,
  directory: string,
  { interceptor, from, ...choice }: ClusterChoice,
): Promise<ScenarioCluster> {
  const { deployed, operands, kubernetesVersion: version } = scenario;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const pod = deployed && new OperatorPod(deployed, directory, hostEnv(scenario));
  // Pods are simulated on purpose.
  const ofNodes = scenario.nodes === 0 && !deployed ? {} : ({ kubelet: { runChecks: 'off' } } as const);
  // Samples request production sizes.
  const ofVolumes = realNodes && { 'volume-provisioner': { restoresEmpty: true, capacity: '1Pi' } };
  const settings = { apiserver: { marksOperators: false, interceptor }, ...ofNodes, ...ofVolumes };
  const cluster = await assembleCluster(
    {
      ...choice,
      from: from && (pod || realNodes) ? withoutRootCa(from) : from,
      time: 'real',
      https: true,
      addOns: true,
      // Webhooks of other Deployments are simulated on purpose too, and the plan's notes say so.
      simulatedBackends: 'healthy',
      storage: 'orrery',
      version,
      settings,
      ...(realNodes && realClusterOptions),
    },
    undefined,
    pod && { mappings: [pod.mapping, ...operands], mode: pod.deployed.mode, directory: `${directory}-pods` },
    realNodes,
  );
  return { cluster, pod, close: () => closeAtOnce(cluster) };
}

/** Each worker has a CA of its own. Pods wait until it is published, where they would mount the old one. */
function withoutRootCa({ content }: ClusterSnapshot): ClusterSnapshot {
  const objects = content.objects.filter(({ key }) => !key.endsWith('/kube-root-ca.crt'));
  return new ClusterSnapshot({ ...content, objects }, {});
}

/** Operands may take seconds to terminate gracefully. */
function closeAtOnce(cluster: TestCluster): Promise<void> {
  for (const { pid } of cluster.imageMappings().containers) if (pid) ifAlive(() => process.kill(pid, 'SIGKILL'));
  return cluster.close();
}
