import { Deployment, Node, Pod } from '@orrery/api/objects';
import { isConditionTrue, isPodActive, isPodReady } from '@orrery/controller';
import { holdTime } from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { problemOfInstance } from '../cluster/instance-orders.ts';
import { messageOf } from '../description/chaos-error.ts';
import type { Probe } from '../description/probe.ts';
import type { ProbeAnswer } from '../description/result.ts';
import { instancesNamed } from '../faults/targets.ts';
import { leaderQuestion } from './leader-question.ts';
import { failing, ok, type Question } from './question.ts';
import { statusOfUrl } from './url-answer.driver.ts';
import { writesQuestion } from './writes-question.ts';

/** Where a probe stands: the `index`th of the run with this `id` and `namespace`. */
export interface ProbePlace {
  readonly id: string;
  readonly namespace: string;
  readonly index: number;
}

/** The question of a checked probe. Throws `ChaosError`. */
export function questionOf(cluster: ChaosCluster, probe: Probe, place: ProbePlace): Question {
  const { url = '', deployment = '', podLabels = '', minAvailable = 1, service = '' } = probe;
  const { namespace = place.namespace } = probe;
  switch (probe.kind) {
    case 'url':
      return { claim: `${url} answers`, needsAnswer: true, ask: () => askUrl(cluster, url) };
    case 'rollout':
      return {
        claim: `the Deployment ${deployment} is rolled out`,
        ask: () => askRollout(cluster, namespace, deployment),
      };
    case 'budget':
      return {
        claim: `at least ${minAvailable} pods with ${podLabels} are ready`,
        ask: () => askBudget(cluster, namespace, podLabels, minAvailable),
      };
    case 'writes':
      return writesQuestion(cluster.api, place.namespace, `probe-${place.index}`);
    case 'leader':
      return leaderQuestion(
        cluster,
        service,
        instancesNamed(cluster, service, 'service'),
        `${place.id}probe-${place.index}/`,
      );
    case 'nodes':
      return { claim: 'all nodes are ready', ask: () => askNodes(cluster) };
    case 'services':
      return { claim: 'all services are healthy', ask: () => askServices(cluster) };
  }
}

async function askUrl({ host }: ChaosCluster, url: string): Promise<ProbeAnswer> {
  try {
    const status = await holdTime(host.timers, statusOfUrl(url));
    return status < 400 ? ok() : failing(`status ${status}`);
  } catch (error) {
    return failing(messageOf((error as Error).cause ?? error));
  }
}

async function askRollout({ api }: ChaosCluster, namespace: string, name: string): Promise<ProbeAnswer> {
  const found = await api.get(Deployment, { namespace, name });
  if (found === undefined) return failing('it does not exist');
  const wanted = found.spec.replicas ?? 1;
  const { observedGeneration = 0, replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = found.status;
  if (observedGeneration < (found.metadata.generation ?? 0)) return failing('its controller has not seen the change');
  if ([replicas, updatedReplicas, availableReplicas].every((count) => count === wanted))
    return ok(`${wanted} replicas`);
  return failing(`${wanted} wanted, ${replicas} there, ${updatedReplicas} up to date, ${availableReplicas} available`);
}

async function askBudget({ api }: ChaosCluster, namespace: string, labelSelector: string, least: number) {
  const { items } = await api.list(Pod, { namespace, labelSelector });
  const ready = items.filter((pod) => isPodActive(pod) && isPodReady(pod)).length;
  return (ready >= least ? ok : failing)(`${ready} ready`);
}

async function askNodes({ api }: ChaosCluster): Promise<ProbeAnswer> {
  const { items } = await api.list(Node);
  const names = items
    .filter(({ status }) => !isConditionTrue(status.conditions, 'Ready'))
    .map((one) => one.metadata.name);
  return names.length === 0 ? ok() : failing(`not ready: ${names.join(', ')}`);
}

async function askServices(cluster: ChaosCluster): Promise<ProbeAnswer> {
  const problems = await Promise.all(
    cluster.instances.map(async (instance) => {
      const problem = await problemOfInstance(cluster, instance);
      return problem === undefined ? [] : [`${instance.unit}: ${problem}`];
    }),
  );
  return problems.flat().length === 0 ? ok() : failing(problems.flat().join('; '));
}
