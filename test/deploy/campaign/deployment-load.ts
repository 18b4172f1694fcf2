import { cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { type Attempt, type Outage, outageOf, parseAttempts } from '../../hosts/load/attempts.ts';
import { eventually } from '../../support/eventually.ts';
import { repository } from '../../support/orrery-command.ts';
import type { TestMachine } from '../../support/test-machine.ts';
import type { DeployedCluster } from '../deployed-cluster.ts';

/** The flags that deploy the two services of the load. */
export const loadServices = ['till', 'ledger'].map((name) => `--service=test/deploy/campaign/testdata/${name}.mjs`);

const resources = { writes: 'configmaps', events: 'secrets' };
type Kind = keyof typeof resources;

/** Two clients outside a deployment with `loadServices`. One keeps writing, and the other has events emitted. */
export class DeploymentLoad {
  private readonly directory: string;
  private readonly processIds: string[] = [];

  constructor(
    private readonly machine: TestMachine,
    private readonly cluster: DeployedCluster,
  ) {
    this.directory = join(machine.folder, 'load');
  }

  async start(intervalMs: number): Promise<void> {
    const { machine, cluster, directory } = this;
    cpSync(join(repository, 'test/hosts/load/testdata'), directory, { recursive: true });
    mkdirSync(join(directory, 'journal'));
    writeFileSync(join(directory, 'journal/start'), String(intervalMs));
    const kubeconfig = parse(readFileSync(join(cluster.folder, 'kubeconfig'), 'utf8'));
    writeFileSync(join(directory, 'kubeconfig'), JSON.stringify(kubeconfig));
    writeFileSync(join(directory, 'hosts'), `127.0.0.1 localhost\n${cluster.address} apiserver\n`);
    await machine.shell('mount --bind "$1/hosts" /etc/hosts', directory);
    await cluster.kubectl('get', 'validatingwebhookconfiguration/till');
    await cluster.kubectl('create', 'namespace', 'handled');
    await cluster.kubectl(
      'create',
      'clusterrolebinding',
      'ledger',
      '--clusterrole=cluster-admin',
      '--user=operator:ledger',
    );
    const client = 'cd "$1"; KUBECONFIG=kubeconfig node outside-client.mjs "$2" "$3" > "$2.log" 2>&1 & echo $!';
    for (const [kind, resource] of Object.entries(resources)) {
      const url = `https://apiserver:6443/api/v1/namespaces/default/${resource}`;
      this.processIds.push(await machine.shell(client, directory, kind, url));
    }
    await this.untilServed();
  }

  stop(): void {
    for (const processId of this.processIds.splice(0)) process.kill(Number(processId));
  }

  /** Resolves when both clients have succeeded once more. */
  async untilServed(): Promise<void> {
    const from = uptime();
    for (const kind of ['writes', 'events'] as const)
      await eventually(`${kind} succeed`, async () => {
        const last = this.attempts(kind).at(-1);
        if (last?.isOk === false) throw new Error(last.detail);
        return last !== undefined && last.at > from;
      });
  }

  outage(kind: Kind, from: number): Outage {
    return outageOf(this.attempts(kind), from, uptime());
  }

  /** Throws unless each acknowledged write is stored, and each acknowledged event gets handled. */
  async verify(): Promise<Record<Kind, number>> {
    const [writes, events] = [this.acknowledged('writes'), this.acknowledged('events')];
    await this.requireAll(writes, 'default');
    await eventually('all events are handled', () => this.requireAll(events, 'handled'));
    return { writes: writes.length, events: events.length };
  }

  private async requireAll(names: readonly string[], namespace: string): Promise<true> {
    const listed = await this.cluster.kubectl('get', '--raw', `/api/v1/namespaces/${namespace}/configmaps`);
    const missing = [...new Set(names).difference(new Set(listed.match(/write-\d+/g)))];
    if (missing.length > 0) throw new Error(`${namespace} lacks ${missing.length}, such as ${missing.slice(0, 5)}`);
    return true;
  }

  private acknowledged(kind: Kind): string[] {
    return this.attempts(kind).flatMap(({ isOk, detail }) => (isOk ? detail : []));
  }

  private attempts(kind: Kind): Attempt[] {
    const [file] = globSync(join(this.directory, `journal/${kind}.*`));
    return file ? parseAttempts(readFileSync(file, 'utf8')) : [];
  }
}
