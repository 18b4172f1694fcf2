import { EndpointSlice, Event, Ingress, Namespace, type Node, Pod, Service, ServiceAccount } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { DeadlineExceededError, errorMessage, type Timers, unlessAborted, withDeadline } from '@orrery/runtime';
import { type CheckResult, failed, passed, type Step, untested } from './check-result.ts';
import { judgeChecks, type Observed } from './judge-checks.ts';
import { type BuiltIn, omittedPairs, planChecks, type Server } from './plan-checks.ts';
import { hasEnded, isServing, podProblem, reportOf } from './pod-progress.ts';
import { clientArguments, parseObservations } from './pod-scripts.ts';
import { abandonedNamespaces, type RunOwner, runLabel, runNamespace } from './run-namespaces.ts';
import { builtInServices, findBuiltIn, readyEndpoints } from './service-endpoints.ts';
import { clientPod, serverPod, serverService, testAccount, testIngress } from './test-objects.ts';

const pollIntervalMs = 300;
export const requestTimeoutMs = 20_000;
const timeoutsMs = { servers: 60_000, endpoints: 30_000, clients: 90_000, removal: 60_000 };

export interface ClusterTestParts {
  readonly api: ApiClient;
  readonly timers: Timers;
  /** A name that no other run has. */
  readonly namespace: string;
  readonly owner: RunOwner;
  readonly isRunning: (processId: number) => boolean;
  /** All nodes of the cluster. */
  readonly nodes: readonly Node[];
  readonly spansHosts: boolean;
  /** The services that the cluster's specification leaves out. */
  readonly without: readonly string[];
  readonly onProgress: (text: string) => void;
}

/** One run: a server pod on each node, and then a client pod on each, which reports through its status. */
export class ClusterTest {
  readonly results: CheckResult[] = [];
  /** Namespaces that exist, or may exist, and are this run's to delete. */
  private readonly namespaces: string[] = [];

  constructor(private readonly parts: ClusterTestParts) {}

  /** Adds to `results`. Throws only the signal's reason. Call `remove` afterwards in either case. */
  async run(nodeNames: readonly string[], signal: AbortSignal): Promise<void> {
    try {
      await this.createNamespace();
      const servers = await this.startServers(nodeNames, signal);
      if (servers.length === 0) return;
      const builtIns = await this.awaitEndpoints(servers, signal);
      await this.runClients(servers, builtIns, signal);
    } catch (error) {
      signal.throwIfAborted();
      this.results.push(failed({ step: 'nodes' }, 'objects-rejected', requestProblem(error)));
    }
  }

  /** Deletes this run's namespace and those of killed runs, and waits until they are gone. */
  async remove(): Promise<void> {
    const { api, onProgress } = this.parts;
    onProgress('removing the test objects');
    const left = async () => {
      const { items } = await api.list(Namespace, { labelSelector: runLabel });
      return items.map(({ metadata }) => metadata.name).filter((name) => this.namespaces.includes(name));
    };
    const fail = (detail: string) => this.results.push(failed({ step: 'removal' }, 'namespace-stuck', detail));
    try {
      await this.request(Promise.all(this.namespaces.map((name) => api.delete(Namespace, { namespace: '', name }))));
      const names = await this.poll(left, ({ length }) => length === 0, timeoutsMs.removal);
      if (names.length === 0) this.results.push(passed({ step: 'removal' }));
      else fail(`still terminating: ${names.join(', ')}`);
    } catch (error) {
      fail(`${this.namespaces.join(', ')} may be left: ${requestProblem(error)}`);
    }
  }

  /** It cannot be interrupted, because the deletion could then overtake it. */
  private async createNamespace(): Promise<void> {
    const { api, namespace, owner, isRunning } = this.parts;
    this.namespaces.push(namespace);
    const own = await this.request(api.create(Namespace, runNamespace(namespace, owner)));
    const { items } = await this.request(api.list(Namespace, { labelSelector: runLabel }));
    this.namespaces.push(...abandonedNamespaces(items, own, isRunning));
  }

  private async startServers(nodeNames: readonly string[], signal: AbortSignal): Promise<Server[]> {
    const { api, namespace, without, onProgress } = this.parts;
    onProgress('starting a server pod on each node');
    await this.request(api.create(ServiceAccount, testAccount(namespace)), signal);
    const created = nodeNames.map(async (node, index) => {
      const name = `server-${index}`;
      await api.create(Pod, serverPod(namespace, name, node));
      const { spec } = await api.create(Service, serverService(namespace, name));
      return { node, name, clusterIp: spec.clusterIP ?? '' };
    });
    const servers = await this.request(Promise.all(created), signal);
    const names = servers.map(({ name }) => name);
    if (!without.includes('ingress-controller'))
      await this.request(api.create(Ingress, testIngress(namespace, names)), signal);
    const isSettled = (pod: Pod | undefined) => isServing(pod) || hasEnded(pod);
    const { pods, warnings } = await this.awaitPods(names, isSettled, timeoutsMs.servers, signal);
    if (pods.some((pod) => (pod?.status.podIPs?.length ?? 0) > 1))
      this.results.push(untested({ step: 'pods' }, 'IPv6, because the test uses only IPv4'));
    return servers.flatMap((server, index) => {
      const pod = pods[index];
      if (isServing(pod)) return [{ ...server, podIp: pod?.status.podIP ?? '' }];
      this.results.push(failed({ step: 'nodes', from: server.node }, 'pod-not-running', podProblem(pod, warnings)));
      return [];
    });
  }

  /** Resolves with the built-in Services that have endpoints, once the servers' Services have theirs too. */
  private async awaitEndpoints(servers: readonly Server[], signal: AbortSignal): Promise<BuiltIn[]> {
    const { api, namespace, without, onProgress } = this.parts;
    onProgress('waiting for endpoints');
    const wanted: BuiltIn['step'][] = ['api'];
    for (const [step, service] of [
      ['dns', 'dns'],
      ['ingress', 'ingress-controller'],
    ] as const) {
      if (without.includes(service)) this.results.push(untested({ step }, `the cluster runs --without ${service}`));
      else wanted.push(step);
    }
    const look = async () => {
      const builtIns = await Promise.all(wanted.map((step) => this.readBuiltIn(step)));
      const { items } = await api.list(EndpointSlice, { namespace });
      const missing: Step[] = wanted.filter((_, index) => !builtIns[index]);
      if (servers.some(({ name }) => readyEndpoints(name, items).length === 0)) missing.push('services');
      return { builtIns, missing };
    };
    const { builtIns, missing } = await this.poll(
      look,
      (seen) => seen.missing.length === 0,
      timeoutsMs.endpoints,
      signal,
    );
    for (const step of missing) this.results.push(failed({ step }, 'no-endpoints', 'the Service has got no endpoints'));
    return builtIns.filter((one) => one !== undefined);
  }

  private async readBuiltIn(step: BuiltIn['step']): Promise<BuiltIn | undefined> {
    const { api, nodes } = this.parts;
    const { namespace, name } = builtInServices[step];
    const service = await api.get(Service, { namespace, name });
    const { items } = await api.list(EndpointSlice, { namespace, labelSelector: `kubernetes.io/service-name=${name}` });
    return findBuiltIn(step, service, items, nodes);
  }

  private async runClients(
    servers: readonly Server[],
    builtIns: readonly BuiltIn[],
    signal: AbortSignal,
  ): Promise<void> {
    const { api, namespace, spansHosts, onProgress } = this.parts;
    onProgress('testing from a client pod on each node');
    // Without endpoints, the checks of Services would blame kube-proxy.
    const lacksEndpoints = this.results.some(({ step, state }) => step === 'services' && state === 'failed');
    const clients = servers.map((own, index) => ({
      node: own.node,
      name: `client-${index}`,
      checks: planChecks(namespace, own, servers, builtIns).filter(
        ({ subject: { step } }) => !lacksEndpoints || (step !== 'services' && step !== 'ingress'),
      ),
    }));
    const created = clients.map(({ node, name, checks }) =>
      api.create(Pod, clientPod(namespace, name, node, clientArguments(checks))),
    );
    await this.request(Promise.all(created), signal);
    const names = clients.map(({ name }) => name);
    const { pods, warnings } = await this.awaitPods(names, hasEnded, timeoutsMs.clients, signal);
    const observed = clients.flatMap(({ node, checks }, index): Observed[] => {
      const [subject, report] = [{ step: 'nodes', from: node } as const, reportOf(pods[index])];
      if (report === undefined) {
        this.results.push(failed(subject, 'pod-not-running', podProblem(pods[index], warnings)));
        return [];
      }
      this.results.push(passed(subject));
      const observations = parseObservations(report);
      return checks.map((check, id) => ({ ...check, observation: observations.get(id) }));
    });
    this.results.push(...judgeChecks(observed, spansHosts), ...omittedPairs(servers.length));
  }

  /** The pods in the order of `names`, when all are settled or the time is up. */
  private async awaitPods(
    names: readonly string[],
    isSettled: (pod: Pod | undefined) => boolean,
    timeoutMs: number,
    signal: AbortSignal,
  ): Promise<{ pods: (Pod | undefined)[]; warnings: readonly Event[] }> {
    const { api, namespace } = this.parts;
    const look = async () => {
      const { items } = await api.list(Pod, { namespace });
      return names.map((name) => items.find(({ metadata }) => metadata.name === name));
    };
    const pods = await this.poll(look, (all) => all.every(isSettled), timeoutMs, signal);
    const { items } = await this.request(api.list(Event, { namespace, fieldSelector: 'type=Warning' }), signal);
    return { pods, warnings: items };
  }

  /** The first result that is final, or the last one before the timeout. */
  private async poll<T>(
    look: () => Promise<T>,
    isFinal: (seen: T) => boolean,
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<T> {
    const { timers } = this.parts;
    let isLate = false;
    const timer = timers.after(timeoutMs, () => {
      isLate = true;
    });
    try {
      for (;;) {
        const seen = await this.request(look(), signal);
        if (isLate || isFinal(seen)) return seen;
        await new Promise<void>((resolve) => timers.after(pollIntervalMs, resolve));
      }
    } finally {
      timer.cancel();
    }
  }

  private request<T>(response: Promise<T>, signal?: AbortSignal): Promise<T> {
    return withDeadline(this.parts.timers, requestTimeoutMs, (either) => unlessAborted(response, either), signal);
  }
}

export function requestProblem(error: unknown): string {
  if (error instanceof DeadlineExceededError)
    return `the API server has not responded within ${requestTimeoutMs / 1000} s`;
  return errorMessage(error);
}
