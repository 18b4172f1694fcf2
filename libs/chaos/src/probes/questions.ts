import { Deployment, Node, Pod } from '@orrery/api/objects';
import { isConditionTrue, isPodActive, isPodReady } from '@orrery/controller';
import { holdTime } from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { problemOfInstance } from '../cluster/instance-orders.ts';
import { messageOf } from '../description/chaos-error.ts';
import type { Probe } from '../description/probe.ts';
import type { ProbeAnswer } from '../description/result.ts';
import { instancesNamed } from '../faults/targets.ts';
import { commandAnswer } from './command-answer.driver.ts';
import { leaderQuestion } from './leader-question.ts';
import { eventQuestion, requestQuestion } from './message-questions.ts';
import { objectQuestion } from './object-question.ts';
import { prometheusAnswer } from './prometheus-answer.driver.ts';
import { failing, ok, type Question } from './question.ts';
import { replacementQuestion } from './replacement-question.ts';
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
      return outside(cluster, `${url} answers`, async () => {
        const status = await statusOfUrl(url);
        return status < 400 ? ok() : failing(`status ${status}`);
      });
    case 'command': {
      const { command = [] } = probe;
      const variables = { NAMESPACE: namespace, ...(cluster.kubeconfig && { KUBECONFIG: cluster.kubeconfig }) };
      return outside(cluster, `${command.join(' ').slice(0, 200)} succeeds`, () => commandAnswer(command, variables));
    }
    case 'prometheus': {
      const { query = '' } = probe;
      return outside(cluster, query.slice(0, 200), () => prometheusAnswer(url, query));
    }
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
    case 'replacement':
      return replacementQuestion(cluster, namespace, podLabels);
    case 'writes':
      return writesQuestion(cluster.api, place.namespace, `probe-${place.index}`);
    case 'leader':
      return leaderQuestion(
        cluster,
        service,
        instancesNamed(cluster, service, 'service'),
        `${place.id}probe-${place.index}/`,
      );
    case 'object':
      return objectQuestion(cluster, probe, namespace);
    case 'request':
      return requestQuestion(cluster, probe, namespace);
    case 'event':
      return eventQuestion(cluster, probe, namespace, `${place.id}probe-${place.index}/`);
    case 'nodes':
      return { claim: 'all nodes are ready', ask: () => askNodes(cluster) };
    case 'services':
      return { claim: 'all services are healthy', ask: () => askServices(cluster) };
  }
}

/** A question to something other than the API, for which virtual time waits. */
function outside({ host }: ChaosCluster, claim: string, answer: () => Promise<ProbeAnswer>): Question {
  const failed = (error: unknown) => failing(messageOf((error as Error).cause ?? error));
  return { claim, needsAnswer: true, ask: () => holdTime(host.timers, answer().catch(failed)) };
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
  const ready = items.filter((pod) => isPodActive(pod) && isPodReady(pod));
  const holdsWithout = (nodes: readonly string[]) =>
    ready.filter(({ spec }) => !nodes.includes(spec.nodeName ?? '')).length >= least;
  return { ...(holdsWithout([]) ? ok : failing)(`${ready.length} ready`), holdsWithout };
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
    cluster.instances
      .filter(({ isExcused }) => !isExcused)
      .map(async (instance) => {
        const problem = await problemOfInstance(cluster, instance);
        return problem === undefined ? [] : [`${instance.unit}: ${problem}`];
      }),
  );
  for (const { node, isServer } of cluster.unreachable ?? [])
    if (isServer) problems.push([`${node} was unreachable at the start`]);
  return problems.flat().length === 0 ? ok() : failing(problems.flat().join('; '));
}
