import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Endpoint, loadBalancer } from './endpoint.ts';
import { type History, type List, positionOf, type Version, type Watch } from './history.ts';

const writePauseMs = 250;
const readIntervalMs = 500;
const reconnectPauseMs = 200;
const writeTimeoutMs = 10_000;
const readTimeoutMs = 5_000;
const listTimeoutMs = 20_000;
const largeBytes = 900_000;

interface ConfigMap {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
  readonly data: { readonly writeId: string };
}

/** At each endpoint a writer, a watch, GETs and `/readyz` probes. They judge nothing, and record what they see. */
export class Clients {
  readonly history: History = { writes: [], reads: [], watches: [], probes: [] };
  private readonly run = randomUUID().slice(0, 8);
  private readonly path = '/api/v1/namespaces/default/configmaps';
  private readonly selected = `${this.path}?labelSelector=run%3D${this.run}`;
  private readonly writing = new AbortController();
  private readonly observing = new AbortController();
  private readonly writers: Promise<void>[] = [];
  private readonly observers: Promise<void>[] = [];
  private writesCount = 0;
  private newestName: string | undefined;
  private hasLarge = false;

  constructor(private readonly endpoints: readonly Endpoint[]) {}

  start(): void {
    for (const endpoint of this.endpoints) {
      this.writers.push(this.keepWriting(endpoint));
      this.observers.push(this.keepWatching(endpoint), this.keepReading(endpoint));
    }
  }

  async stopWriting(): Promise<void> {
    this.writing.abort();
    await Promise.all(this.writers);
  }

  async stop(): Promise<void> {
    this.observing.abort();
    await Promise.all([this.stopWriting(), ...this.observers]);
    for (const endpoint of this.endpoints) endpoint.close();
  }

  /** Whether a write and a GET that began after `time` have succeeded there, and the watch has got as far as that write. */
  isServedSince(time: number, at: string): boolean {
    const { writes, reads } = this.history;
    const written = writes.find((one) => one.start >= time && one.endpoint === at && one.acknowledged)?.acknowledged;
    const hasRead = reads.some(({ start, endpoint, outcome }) => start >= time && endpoint === at && outcome === 'ok');
    return written !== undefined && hasRead && this.hasWatched(written.revision, at);
  }

  hasWatched(revision: number, at: string): boolean {
    const watch = this.history.watches.findLast(({ endpoint }) => endpoint === at);
    return watch !== undefined && positionOf(watch) >= revision;
  }

  /** Replaces a ConfigMap of 900 kB, through the load balancer. */
  async writeLarge(): Promise<void> {
    const name = `${this.run}-large`;
    const [method, path] = this.hasLarge ? ['PUT', `${this.path}/${name}`] : ['POST', this.path];
    const status = await this.write(this.balancer, method, path, name, 'x'.repeat(largeBytes));
    this.hasLarge ||= status === 201 || status === 409;
  }

  /** `undefined` where it failed. */
  async list(endpoint = this.balancer): Promise<List | undefined> {
    const { status, body } = await endpoint.call('GET', this.selected, listTimeoutMs);
    if (status !== 200) return undefined;
    const { metadata, items } = JSON.parse(body);
    return { revision: Number(metadata.resourceVersion), items: items.map(versionOf) };
  }

  private get balancer(): Endpoint {
    return this.endpoints.find(({ name }) => name === loadBalancer) as Endpoint;
  }

  /** One write at a time, so that a single request that hangs shows as a gap. */
  private async keepWriting(endpoint: Endpoint): Promise<void> {
    for (let count = 0; !this.writing.signal.aborted; count += 1) {
      const name = `${this.run}-${endpoint.name}-${count}`;
      if ((await this.write(endpoint, 'POST', this.path, name)) === 201) this.newestName = name;
      await sleep(writePauseMs);
    }
  }

  private async write(endpoint: Endpoint, method: string, path: string, name: string, padding = ''): Promise<number> {
    this.writesCount += 1;
    const data = { writeId: `write-${this.writesCount}`, padding };
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { run: this.run } }, data };
    const start = Date.now();
    const { status, body } = await endpoint.call(method, path, writeTimeoutMs, object);
    const acknowledged = status === 200 || status === 201 ? versionOf(JSON.parse(body)) : undefined;
    this.history.writes.push({ endpoint: endpoint.name, start, end: Date.now(), acknowledged });
    return status;
  }

  /** At a fixed rate, so that one request that hangs is not taken for a server that answers none. */
  private async keepReading(endpoint: Endpoint): Promise<void> {
    const pending = new Set<Promise<unknown>>();
    while (!this.observing.signal.aborted) {
      const round: Promise<unknown> = Promise.all([this.read(endpoint), this.probe(endpoint)]).then(() =>
        pending.delete(round),
      );
      pending.add(round);
      await sleep(readIntervalMs);
    }
    await Promise.all(pending);
  }

  private async read(endpoint: Endpoint): Promise<void> {
    if (this.newestName === undefined) return;
    const start = Date.now();
    const { status } = await endpoint.call('GET', `${this.path}/${this.newestName}`, readTimeoutMs);
    const outcome = status === 200 ? 'ok' : status === 404 ? 'stale' : 'failed';
    this.history.reads.push({ endpoint: endpoint.name, start, end: Date.now(), outcome });
  }

  private async probe(endpoint: Endpoint): Promise<void> {
    if (endpoint.name === loadBalancer) return;
    const start = Date.now();
    const { status } = await endpoint.call('GET', '/readyz', readTimeoutMs);
    this.history.probes.push({ source: endpoint.name, start, end: Date.now(), isHealthy: status === 200 });
  }

  /** As an informer does. A watch that stays open and silent is not given up: that is the server's to notice. */
  private async keepWatching(endpoint: Endpoint): Promise<void> {
    let watch: Watch | undefined;
    while (!this.observing.signal.aborted) {
      if (watch === undefined || watch.expiredAt !== undefined) {
        const list = await this.list(endpoint);
        watch = list && { endpoint: endpoint.name, list, events: [] };
        if (watch) this.history.watches.push(watch);
      }
      if (watch) await this.resume(endpoint, watch);
      await sleep(reconnectPauseMs);
    }
  }

  private async resume(endpoint: Endpoint, watch: Watch): Promise<void> {
    const path = `${this.selected}&watch=true&resourceVersion=${positionOf(watch)}`;
    for await (const line of linesOf(endpoint, path, this.observing.signal)) {
      const { type, object, code } = JSON.parse(line);
      if (type === 'ADDED' || type === 'MODIFIED') watch.events.push({ ...versionOf(object), at: Date.now() });
      else if ((code ?? object?.code) === 410) watch.expiredAt = Date.now();
    }
  }
}

/** The complete lines of a response, until it ends or its connection fails. A refusal is one line with its `code`. */
async function* linesOf(endpoint: Endpoint, path: string, signal: AbortSignal): AsyncGenerator<string> {
  try {
    const response = await endpoint.open('GET', path, signal);
    if (response.statusCode !== 200) {
      response.resume();
      yield JSON.stringify({ code: response.statusCode });
      return;
    }
    let rest = '';
    for await (const piece of response.setEncoding('utf8')) {
      const lines = (piece as string).split('\n');
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? '';
      yield* lines;
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error;
  }
}

function versionOf({ metadata, data }: ConfigMap): Version {
  return { name: metadata.name, revision: Number(metadata.resourceVersion), writeId: data.writeId };
}
