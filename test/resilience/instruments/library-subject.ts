import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConfigMap, Lease } from '@orrery/api/objects';
import { ClusterSnapshot, startCluster, type TestCluster, type TestClusterOptions } from '@orrery/testing';
import { withApi } from './https-api.ts';
import { retried } from './retried.ts';
import type { Action, Sequence, Step } from './steps.ts';
import { type Api, contentTypeOf, controlPath, parsed, type Subject } from './subject.ts';

/** A cluster of `startCluster()`. A restart is a new cluster on the same disks, which is told its options and its time. */
export class LibrarySubject implements Subject {
  generation = 0;
  private cluster!: TestCluster;
  private isUp = false;
  private options: TestClusterOptions;
  /** Of virtual time: that of earlier clusters, less the advances. */
  private elapsedBefore = 0;
  private advanceEnd: number | undefined;
  private readonly directory = mkdtempSync(join(tmpdir(), 'orrery-model-'));

  constructor(
    { seed, nodes, version }: Sequence,
    readonly isVirtual: boolean,
  ) {
    this.options = {
      seed: seed * 100,
      nodes,
      version,
      recorder: true,
      time: isVirtual ? 'virtual' : 'real',
      patience: '15m',
    };
  }

  /** Bound to the cluster of this moment, so that a killed client does not reach the next. */
  get api(): Api {
    const { cluster } = this;
    return async (method, path, object) => {
      const request = {
        method,
        headers: { 'content-type': contentTypeOf(method) },
        ...(object && { body: JSON.stringify(object) }),
      };
      const response = await cluster.settle(cluster.fetch(`https://cluster${path}`, request));
      return parsed(response.status, await cluster.settle(response.text()));
    };
  }

  elapsed(): number {
    return this.isVirtual ? this.elapsedBefore + this.cluster.time.monotonic() : Date.now();
  }

  async perform(action: Action, timeout: string): Promise<unknown> {
    const { cluster, api } = this;
    const post = (resource: string, spec: object, name = '') =>
      api('POST', `${controlPath}/${resource}`, { metadata: { name }, spec: { ...spec, timeout } });
    switch (action.do) {
      case 'advance':
        this.advanceEnd = cluster.clock.now() + action.minutes * 60_000;
        await post('advances', { duration: `${action.minutes}m` }).finally(() => {
          this.advanceEnd = undefined;
        });
        this.elapsedBefore -= action.minutes * 60_000;
        return;
      case 'save':
        return post('snapshots', { replace: true }, action.name);
      case 'restore':
        return post('restores', { snapshot: action.name });
      case 'settle':
        return post('settles', { quietPeriod: '0s' });
      case 'pause':
      case 'resume':
        return cluster.clock[action.do]();
      case 'fork':
        return this.moveTo(await cluster.fork());
      case 'import': {
        const { nodes: _, disks: __, startTime: ___, ...options } = this.options;
        return this.moveTo(await startCluster({ ...options, from: await this.dump() }));
      }
      case 'upgrade':
      case 'restart':
        await this.down();
        if (action.do === 'upgrade') this.options = { ...this.options, version: action.version };
        return this.ensureUp();
      default:
        return;
    }
  }

  async killDuring(step: Step, work: () => Promise<void>): Promise<void> {
    // A cluster that `startCluster` has not yet returned cannot be reached.
    if (['fork', 'import', 'upgrade', 'restart'].includes(step.do)) await work();
    else if (step.kill === 'effect') {
      const informer = await (step.do === 'advance' ? this.cluster.informer(Lease) : this.cluster.informer(ConfigMap));
      let notify = (): void => undefined;
      informer.onChange(() => notify());
      const changed = new Promise<void>((resolve) => {
        notify = resolve;
      });
      await Promise.race([changed, work()]);
    } else await Promise.race([turns(Number(step.kill)), work()]);
    await this.down(true);
  }

  async fillDisk(choice: number) {
    const { cluster } = this;
    if (choice < 0.4) {
      // Storage allocates its files in advance, and would not notice for a while.
      const fault = await cluster.chaos.inject({ kind: 'disk-full', service: 'storage', duration: '1h' });
      return () => cluster === this.cluster && fault.end();
    }
    const all = ['test', ...cluster.units].flatMap((unit) => cluster.disks.get(unit) ?? []);
    const disks = choice < 0.7 ? all : all.splice(Math.floor(choice * 1000) % all.length, 1);
    for (const disk of disks) disk.fillUp();
    return () => {
      for (const disk of disks) disk.freeUp();
    };
  }

  async ensureUp(): Promise<void> {
    if (this.isUp) return;
    this.options = { ...this.options, seed: (this.options.seed ?? 0) + 1 };
    this.cluster = await startCluster(this.options);
    this.isUp = true;
  }

  async health() {
    const { cluster } = this;
    const kubelets = cluster.units.filter((unit) => unit.startsWith('kubelet-')).length;
    return { problems: [...(await cluster.settle<string[]>(this.control.cluster.problems()))], kubelets };
  }

  async at<T>(when: number | string, read: (api: Api) => Promise<T>): Promise<T> {
    const past = await this.cluster.at(when);
    return withApi(this.file('kubeconfig', await past.kubeconfig()), read).finally(() => past.close());
  }

  async operations() {
    return (await this.cluster.recording()).operations();
  }

  retry<T>(check: () => Promise<T>): Promise<T> {
    return retried(check, () => this.elapsed(), this.isVirtual ? () => this.cluster.time.advance('1s') : undefined);
  }

  async close(): Promise<void> {
    rmSync(this.directory, { recursive: true });
    if (this.isUp) await this.cluster.close();
  }

  private get control() {
    // biome-ignore lint/complexity/useLiteralKeys: it is private
    return this.cluster['control'];
  }

  private async down(isKill = false): Promise<void> {
    const { cluster, control, advanceEnd } = this;
    if (isKill) await Promise.all(cluster.units.map((unit) => cluster.crash(unit)));
    this.isUp = false;
    await cluster.close();
    const { clock } = control.cluster;
    const isReal = typeof clock !== 'string' && clock.followsRealTime && advanceEnd === undefined;
    const startTime = isReal ? undefined : new Date(Math.max(advanceEnd ?? 0, control.now)).toISOString();
    this.options = { ...this.options, disks: cluster.disks, startTime };
    this.elapsedBefore = this.elapsed();
    this.advanceEnd = undefined;
  }

  private async moveTo(copy: TestCluster): Promise<void> {
    await this.down();
    [this.cluster, this.isUp] = [copy, true];
    this.generation += 1;
  }

  private async dump(): Promise<ClusterSnapshot> {
    const items = (await this.cluster.snapshot()).content.objects.map(({ value }) =>
      JSON.parse(Buffer.from(value).toString()),
    );
    const file = this.file('dump.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    return ClusterSnapshot.fromDump(file, { kubernetesVersion: this.options.version });
  }

  private file(name: string, content: string): string {
    writeFileSync(join(this.directory, name), content);
    return join(this.directory, name);
  }
}

/** From one microtask to some dozen turns of the event loop. */
async function turns(share: number): Promise<void> {
  for (let turn = 1; turn < 10_000 ** share; turn++) await (turn % 200 === 0 ? new Promise(setImmediate) : undefined);
}
