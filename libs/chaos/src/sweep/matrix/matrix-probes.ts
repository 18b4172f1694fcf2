import { Ingress, Service } from '@orrery/api/objects';
import { formatDuration, type Milliseconds } from '@orrery/runtime';
import { answerTimeout, type ChaosCluster } from '../../cluster/chaos-cluster.ts';
import { patiently } from '../../cluster/patiently.ts';
import { pollUntil } from '../../cluster/poll-until.ts';
import { ChaosError } from '../../description/chaos-error.ts';
import type { Manifest } from '../../description/experiment.ts';
import { Stage } from '../../experiment/stage.ts';
import { type Attempt, ProbeLoop } from '../../probes/probe-loop.ts';
import { type ProbeName, probeTitles } from './matrix-result.ts';
import { currentFailure, hasSucceededSince, type ProbeSamples, type SampledQuestion } from './probe-samples.ts';
import { schedulingQuestion } from './scheduling-question.ts';
import { dnsQuestion, ingressQuestion } from './traffic-questions.driver.ts';
import { WriteLanes } from './write-lanes.ts';

/** How long the cluster may take to become steady, before the first fault and after each. */
export const recoveryTime: Milliseconds = 120_000;
/** A cluster whose DNS or Ingress does not work by then is swept without that probe. */
const trafficTimeout: Milliseconds = 30_000;
const pollInterval: Milliseconds = 100;
const probeInterval: Milliseconds = 500;
const writeLatencyMax: Milliseconds = 1_500;

interface Sampler extends ProbeSamples {
  samples: Attempt[];
  readonly loop: ProbeLoop;
}

/** The namespace and the probes of one matrix. They keep running from cell to cell. */
export class MatrixProbes {
  readonly samplers = new Map<ProbeName, Sampler>();
  readonly writes: WriteLanes;
  readonly stage: Stage;
  private node: string | undefined;

  constructor(
    private readonly cluster: ChaosCluster,
    private readonly signal: AbortSignal,
  ) {
    this.stage = new Stage(cluster, `chaos-${cluster.host.ids.suffix(8)}`);
    this.writes = new WriteLanes(cluster.api, this.stage.namespace);
  }

  /** Resolves when all probes hold, with their pods on `node`. Throws `ChaosError`. */
  async start(node: string | undefined, warn: (warning: string) => void): Promise<void> {
    const { cluster, stage, signal } = this;
    await stage.open(signal);
    await this.deploy(node);
    this.add('writes', {
      claim: 'the API takes writes, and loses none that it has acknowledged',
      latencyMax: writeLatencyMax,
      timeout: answerTimeout + 1_000,
      ask: () => this.writes.ask(),
    });
    this.add('scheduling', schedulingQuestion(cluster, stage.namespace, 'app=replaced'));
    await this.requireSteady();
    await Promise.all([this.addTraffic('dns', 'dns', warn), this.addTraffic('ingress', 'ingress-controller', warn)]);
    await this.requireSteady();
  }

  /** So that the probes depend on the services of that node. Throws `ChaosError`. */
  async moveTo(node: string): Promise<void> {
    if (node === this.node) return;
    await this.deploy(node);
    await this.requireSteady();
  }

  /** What fails now. With `since`, also a probe that has not succeeded from then on. */
  failure(since?: Milliseconds): string | undefined {
    const now = this.cluster.host.clock.now();
    for (const probe of this.samplers.values()) {
      const failure = currentFailure(probe, now);
      if (failure !== undefined) return failure;
      if (since !== undefined && !hasSucceededSince(probe, since, now)) return `"${probe.claim}" is late`;
    }
    return undefined;
  }

  /** Keeps only the pending attempts. */
  forget(): void {
    for (const sampler of this.samplers.values()) sampler.samples = sampler.samples.filter(({ answer }) => !answer);
  }

  async close(): Promise<void> {
    await Promise.all([...this.samplers.values()].map(({ loop }) => loop.stop()));
    await this.stage.close(this.signal);
  }

  private add(name: ProbeName, question: SampledQuestion): Sampler {
    const { claim, latencyMax, timeout } = question;
    const began = (attempt: Attempt) => void sampler.samples.push(attempt);
    const options = { interval: probeInterval, timeout, overlaps: timeout !== undefined, began };
    const sampler: Sampler = {
      claim,
      latencyMax,
      samples: [],
      loop: new ProbeLoop(this.cluster.host, question, options),
    };
    this.samplers.set(name, sampler);
    sampler.loop.start();
    return sampler;
  }

  private async deploy(node: string | undefined): Promise<void> {
    this.node = node;
    for (const name of this.cluster.routesServices ? ['replaced', 'web'] : ['replaced'])
      await this.stage.apply(deployment(name, node), this.signal);
  }

  private async requireSteady(): Promise<void> {
    const since = this.cluster.host.clock.now();
    if (await this.until(recoveryTime, () => this.failure(since) === undefined)) return;
    throw new ChaosError(`no steady state before the faults: ${this.failure(since)}`);
  }

  private async addTraffic(name: 'dns' | 'ingress', service: string, warn: (warning: string) => void): Promise<void> {
    const { cluster, signal } = this;
    if (!cluster.routesServices || !cluster.instances.some((one) => one.service.name === service)) return;
    const { clock } = cluster.host;
    await this.stage.apply(webService, signal);
    const question = await (name === 'dns' ? this.dnsQuestion() : this.ingressQuestion());
    const sampler = question && this.add(name, question);
    if (sampler && (await this.until(trafficTimeout, () => hasSucceededSince(sampler, 0, clock.now())))) return;
    const reason = sampler ? currentFailure(sampler, clock.now()) : 'it has no address';
    this.samplers.delete(name);
    await sampler?.loop.stop();
    warn(
      `${probeTitles[name]} is not measured, because it did not work within ${formatDuration(trafficTimeout)}: ${reason}`,
    );
  }

  private async dnsQuestion(): Promise<SampledQuestion | undefined> {
    const { cluster, stage, signal } = this;
    const clusterIp = async (namespace: string, name: string) =>
      (await patiently(cluster, signal, () => cluster.api.get(Service, { namespace, name })))?.spec.clusterIP;
    const [server, address] = [await clusterIp('kube-system', 'kube-dns'), await clusterIp(stage.namespace, 'web')];
    return server && address ? dnsQuestion(server, `web.${stage.namespace}.svc.cluster.local`, address) : undefined;
  }

  private async ingressQuestion(): Promise<SampledQuestion | undefined> {
    const { cluster, stage, signal } = this;
    const hostName = `${stage.namespace}.test`;
    await stage.apply(webIngress(hostName), signal);
    let address: string | undefined;
    await this.until(trafficTimeout, async () => {
      const key = { namespace: stage.namespace, name: 'web' };
      const ingress = await patiently(cluster, signal, () => cluster.api.get(Ingress, key));
      address = ingress?.status?.loadBalancer?.ingress?.[0]?.ip;
      return address !== undefined;
    });
    return address === undefined ? undefined : ingressQuestion(address, hostName);
  }

  private async until(timeout: Milliseconds, holds: () => boolean | Promise<boolean>): Promise<boolean> {
    const hasHeld = await pollUntil(this.cluster, { timeout, interval: pollInterval, signal: this.signal }, holds);
    if (!hasHeld) this.signal.throwIfAborted();
    return hasHeld;
  }
}

/** One pod of the example image. It is bound by affinity, so that it still needs the scheduler. */
function deployment(name: string, node: string | undefined): Manifest {
  const labels = { app: name };
  const nodeSelectorTerms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] }];
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } };
  const containers = [{ name, image: 'orrery.local/hello:1' }];
  const spec = { terminationGracePeriodSeconds: 1, containers, ...(node !== undefined && { affinity }) };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { replicas: 1, selector: { matchLabels: { ...labels } }, template: { metadata: { labels }, spec } },
  };
}

const webService: Manifest = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web' },
  spec: { selector: { app: 'web' }, ports: [{ port: 80, targetPort: 8080 }] },
};

function webIngress(host: string): Manifest {
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name: 'web', port: { number: 80 } } } }];
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'web' },
    spec: { rules: [{ host, http: { paths } }] },
  };
}
