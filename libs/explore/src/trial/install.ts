import { Deployment, Node, Pod } from '@orrery/api/objects';
import type { ManifestDocument } from '@orrery/manifests';
import { type Milliseconds, SystemTimers } from '@orrery/runtime';
import { ManifestError, type TestCluster } from '@orrery/testing';
import type { OperatorPod } from '../operator/operator-pod.ts';
import { ExploreError, isPodOf, type Scenario } from '../scenario/scenario.ts';
import { withLocalWebhooks } from '../scenario/webhooks.ts';
import { startScenarioCluster } from './scenario-cluster.driver.ts';

const pollInterval: Milliseconds = 50;
/** Of the cluster's timers at each poll, for init containers and the kubelet's retries. */
const skip: Milliseconds = 2000;
const pollsMax = 60;

/** The snapshot of a cluster with the scenario's manifests. Throws `ExploreError`. */
export async function install(scenario: Scenario, directory: string): Promise<Uint8Array> {
  const { installation, nodes, webhookPort, deployed } = scenario;
  const { cluster, pod, close } = await startScenarioCluster(scenario, directory, {
    nodes: deployed ? Math.max(nodes, 1) : nodes,
  });
  try {
    const ca = cluster.certificates.authority.certificate;
    const documents = pod
      ? installation
      : installation.map(({ object, origin }) => ({ object: withLocalWebhooks(object, webhookPort, ca), origin }));
    // Webhooks last: nothing serves them yet.
    const webhooks = documents.filter(({ object }) => object.kind.endsWith('WebhookConfiguration'));
    if (nodes === 0) await reserveNodes(cluster);
    await apply(
      cluster,
      documents.filter((document) => !webhooks.includes(document)),
    );
    if (pod) await untilPodRuns(cluster, pod, scenario);
    await apply(cluster, webhooks);
    await cluster.clock.runTimers('5s');
    return (await cluster.snapshot()).toBytes();
  } finally {
    await close();
  }
}

async function apply(cluster: TestCluster, documents: readonly ManifestDocument[]): Promise<void> {
  try {
    if (documents.length > 0) await cluster.apply(documents.map(({ object }) => object));
  } catch (error) {
    if (!(error instanceof ManifestError)) throw error;
    const origin = documents.find((_, index) => error.origin === `object[${index}]`)?.origin ?? error.origin;
    throw new ExploreError(origin + error.message.slice(error.origin.length));
  }
}

/** Keeps other pods off the node that a cluster without nodes gets for the operator. */
async function reserveNodes({ api }: TestCluster): Promise<void> {
  for (const { metadata } of (await api.list(Node)).items)
    await api.patch(
      Node,
      { namespace: '', name: metadata.name },
      { type: 'merge', body: { spec: { unschedulable: true } } },
    );
}

/** Waits until the operator's container runs, as yet without its process. Throws `ExploreError`. */
async function untilPodRuns(cluster: TestCluster, pod: OperatorPod, { containers, timing }: Scenario): Promise<void> {
  const timers = new SystemTimers();
  // Real init containers and their pulls take real time.
  const pollCount = containers ? timing.timeout / pollInterval : pollsMax;
  for (let polls = 0; polls < pollCount && !pod.isRunning; polls++) {
    await timers.sleep(pollInterval);
    if (!containers) await cluster.clock.runTimers(skip);
    else if (await isRejected(cluster, pod)) break;
  }
  if (pod.isRunning) return;
  const { namespace, name } = pod.deployed;
  const { diagnosisLines } = await import('@orrery/diagnosis');
  const { diagnosis } = await cluster.why(Deployment, { namespace, name });
  const reasons = diagnosisLines(diagnosis)
    .map((line) => `\n  ${line}`)
    .join('');
  throw new ExploreError(
    `the operator does not start: the pod of Deployment ${namespace}/${name} does not run${reasons}`,
  );
}

async function isRejected({ api }: TestCluster, { deployed }: OperatorPod): Promise<boolean> {
  const { items } = await api.list(Pod, { namespace: deployed.namespace });
  const own = items.find(({ metadata }) => isPodOf(deployed, metadata.name));
  const container = own?.status.containerStatuses?.find(({ image }) => image === deployed.mapping.image);
  return container?.state?.waiting?.reason === 'CreateContainerError';
}
