import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { alerts } from '@orrery/monitoring';
import { freePort } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { CommandLineCluster, succeeded } from '../support/orrery-command.ts';
import { Prometheus } from './prometheus.ts';

const experiment = `
apiVersion: chaos.orrery.local/v1
kind: Experiment
metadata: { name: slow-controllers }
spec:
  question: Does a pod come back while the controller manager is slow?
  faults:
  - { kind: delay, service: controller-manager, delay: 20ms, duration: 3s }
  - { kind: kill, namespace: default, podLabels: app=hello, count: 1 }
  probes:
  - { kind: rollout, namespace: default, deployment: hello }
`;

/** Series that exist only after an error, or with a PVC. */
const conditionalSeries = /^kubelet_(volume_stats_|runtime_operations_errors_total)/;

interface PanelModel {
  readonly fieldConfig?: { readonly defaults: { readonly noValue?: string } };
  readonly targets?: readonly { readonly expr: string }[];
}

/** A cluster, and a Prometheus that was started as `orrery monitoring` says. */
export class MonitoredCluster extends CommandLineCluster {
  private readonly scratch = mkdtempSync(join(tmpdir(), 'orrery-monitoring-'));
  readonly folder = join(this.scratch, "it's $HOME");
  prometheus = new Prometheus(0);

  constructor(readonly options: readonly string[]) {
    super();
  }

  /** Runs `orrery monitoring`. */
  async configure(...flags: string[]): Promise<{ targets: string; prometheus: string }> {
    const usual = ['--interval=2', `--prometheus-port=${this.prometheus.port}`, '--json'];
    return JSON.parse(succeeded(await this.orrery('monitoring', this.folder, ...usual, ...flags)));
  }

  async start(): Promise<void> {
    await this.up(...this.options);
    this.prometheus = new Prometheus(await freePort());
    await this.prometheus.start((await this.configure()).prometheus);
    await this.run('apply', '--validate=false', '-f', 'k8s-manifests/examples/hello.yaml');
  }

  override async remove(): Promise<void> {
    await this.prometheus.stop();
    rmSync(this.scratch, { recursive: true });
    await super.remove();
  }

  async run(...args: string[]): Promise<string> {
    return succeeded(await this.kubectl(kubectlPath(), ...args));
  }

  async runExperiment(): Promise<void> {
    writeFileSync(join(this.scratch, 'experiment.yaml'), experiment);
    succeeded(await this.orrery('chaos', 'run', join(this.scratch, 'experiment.yaml')));
  }

  /** As `orrery status` shows them, without the load balancer, which is a part of the launcher. */
  async instances(): Promise<string[]> {
    const units: { instance: string }[] = JSON.parse(succeeded(await this.orrery('status', '--json')));
    return units.map(({ instance }) => instance).filter((instance) => instance !== 'load-balancer');
  }

  /** Waits until Prometheus has exactly the cluster's instances and `others` as targets, and all are up. */
  async untilAllAreUp(...others: string[]): Promise<void> {
    const expected = new Set(['launcher', ...(await this.instances()), ...others]);
    await eventually('all targets are up', async () => {
      const targets = await this.prometheus.targets();
      expect(new Set(targets.map(({ labels }) => labels.instance))).toEqual(expected);
      expect(targets.filter(({ health }) => health !== 'up')).toEqual([]);
      return true;
    });
  }

  async firing(): Promise<(string | undefined)[]> {
    return (await this.prometheus.query('ALERTS{alertstate="firing"}')).map(({ labels }) => labels.alertname);
  }

  /** Of the written boards, with Grafana's variables filled in; without the panels that say that they need what is `lacking`. */
  boardQueries(lacking: readonly string[]): string[] {
    const folder = join(this.folder, 'grafana/boards');
    return readdirSync(folder)
      .flatMap((file): PanelModel[] => JSON.parse(readFileSync(join(folder, file), 'utf8')).panels)
      .filter(({ fieldConfig }) => !lacking.some((need) => fieldConfig?.defaults.noValue === `Needs ${need}`))
      .flatMap(({ targets = [] }) => targets)
      .map(({ expr }) => expr.replaceAll('$cluster', 'orrery').replaceAll('$__rate_interval', '5m'));
  }

  /** The queries that return no number. */
  async emptyAmong(queries: readonly string[]): Promise<string[]> {
    const results = await Promise.all(queries.map((query) => this.prometheus.query(query)));
    return queries.filter((_, index) => !results[index]?.some(({ value }) => Number.isFinite(value)));
  }
}

/** The tests that each mode passes. They leave the cluster running, with all its instances. */
export function itIsMonitored(cluster: MonitoredCluster, lacking: readonly string[]): void {
  beforeAll(() => cluster.start());
  afterAll(() => cluster.remove());

  it('has every instance scraped', () => cluster.untilAllAreUp());

  it('has data for every query of the boards, and every series that an alert selects', async () => {
    await cluster.runExperiment();
    const selectors = alerts
      .flatMap(({ expr }) => expr.match(/\w+\{orrery_service[^,}]+/g) ?? [])
      .filter((selector) => !conditionalSeries.test(selector))
      .filter((selector) => !(lacking.includes('NATS') && selector.endsWith('"nats"')));
    let empty = [...cluster.boardQueries(lacking), ...selectors.map((selector) => `${selector}}`)];
    expect(empty.length).toBeGreaterThan(70);
    await eventually('no query is empty', async () => {
      // A rate needs events between two scrapes.
      await cluster.run('delete', 'pods', '--selector=app=hello', '--wait=false');
      empty = await cluster.emptyAmong(empty);
      expect(empty).toEqual([]);
      return true;
    });
  });

  it('fires the alert of a stopped scheduler, and resolves it [long]', async () => {
    const schedulers = (await cluster.instances()).filter((instance) => instance.startsWith('scheduler-'));
    expect(await cluster.firing()).toEqual([]);
    for (const instance of schedulers) succeeded(await cluster.orrery('stop', instance));
    await eventually('an alert fires', async () => (await cluster.firing()).length > 0);
    expect(await cluster.firing()).toEqual(['OrrerySchedulerDown']);
    const down = await cluster.prometheus.query('up{job="kube-scheduler"} == 0');
    expect(down.map(({ labels }) => labels.instance).sort()).toEqual(schedulers);

    for (const instance of schedulers) succeeded(await cluster.orrery('start', instance));
    await eventually('no alert fires', async () => (await cluster.firing()).length === 0);
  });
}
