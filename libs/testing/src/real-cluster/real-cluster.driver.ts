import { randomBytes } from 'node:crypto';
import { readKubeconfigFile } from '@orrery/client';
import { checkOptionNames } from '@orrery/controller';
import { requestControl } from './control-request.driver.ts';
import { runOrrery } from './orrery-command.driver.ts';
import { restoreUntilReady, type SendControl, saveWithVolumes } from './remote-control.ts';

/** Options of `startRealCluster`. */
export interface RealClusterOptions {
  /** The path of a file that `export` or `orrery snapshot export` has written. The cluster starts in that state, and can reset to it. */
  readonly fromFile?: string;
  /** Further flags of `orrery up`, such as `['--nodes', '2']`. */
  readonly flags?: readonly string[];
}

/** Options of `RealCluster.address`. */
export interface AddressOptions {
  /** The name or number of a TCP port. Default: the Service's only one. */
  readonly port?: string | number;
  /** Default `default`. */
  readonly namespace?: string;
}

/** What `orrery up`, `fork` and `list` print of a cluster. */
interface Started {
  readonly name: string;
  readonly kubeconfig: string;
  readonly snapshot?: string;
}

/** Carries the shared cluster to worker processes. */
const sharedVariable = 'ORRERY_SHARED_CLUSTER';

/** Starts a cluster with real containers. It is removed by `close()`, or when this process exits or is killed. */
export async function startRealCluster(options: RealClusterOptions = {}): Promise<RealCluster> {
  checkOptionNames('startRealCluster', options, ['fromFile', 'flags']);
  const { fromFile, flags = [] } = options;
  const { name, kubeconfig, snapshot } = await runOrrery<Started>('up', [
    newName(),
    ...['--ephemeral', '--detach', `--owner=${process.pid}`, '--containers=runc'],
    // A test's cluster does not depend on an orrery.yaml in the working directory.
    '--reset=config',
    ...(fromFile === undefined ? [] : [`--from=${fromFile}`]),
    ...flags,
  ]);
  return new RealCluster(name, kubeconfig, snapshot);
}

/**
 * This process's fork of the cluster that `share()` was called on, in the saved state. The first call forks, and each later one resets, also from
 * another test file. Tests of one process that run concurrently need a `fork()` each.
 */
export async function workerCluster(): Promise<RealCluster> {
  const shared = process.env[sharedVariable];
  if (!shared)
    throw new Error("no cluster is shared: call share() on a saved cluster in the test runner's global setup");
  const { name: original, snapshot } = JSON.parse(shared) as Required<Started>;
  const name = `${original}-${process.pid}`;
  // Jest loads this module anew for each test file, so the fork cannot be kept in a variable.
  const forked = (await runOrrery<Started[]>('list', [])).find((cluster) => cluster.name === name);
  if (!forked) return forkOf(original, snapshot, name);
  const cluster = new RealCluster(name, forked.kubeconfig, snapshot);
  await cluster.reset();
  return cluster;
}

/** A cluster with real containers, in processes of its own. Warnings go to standard error. */
export class RealCluster {
  private readonly send: SendControl = (...request) => requestControl(readKubeconfigFile(this.kubeconfig), ...request);

  /** Use `startRealCluster`, `fork` or `workerCluster`. */
  constructor(
    /** Selects it on the command line: `orrery why --name NAME`. */
    readonly name: string,
    /** The path of an administrator's kubeconfig, for kubectl, Helm or any client. */
    readonly kubeconfig: string,
    private snapshot: string | undefined,
  ) {}

  /** Loads images into the nodes. Each source is an archive file, or the name of an image in Docker or Podman. */
  async loadImage(...sources: string[]): Promise<void> {
    await runOrrery('image load', [`--name=${this.name}`, '--', ...sources]);
  }

  /** Saves the objects and the files in volumes, replacing any snapshot of that name. `reset`, `fork`, `share` and `export` then use this snapshot. */
  async save(name: string): Promise<void> {
    await saveWithVolumes(this.send, name);
    this.snapshot = name;
  }

  /** Writes the snapshot and its images to a file for `fromFile`, replacing any file there. The file contains the cluster's Secrets. */
  async export(file: string): Promise<void> {
    await runOrrery('snapshot export', [`--name=${this.name}`, '--images', '--force', '--', this.saved(), file]);
  }

  /** Restores the snapshot, and resolves when its pods are Ready again. Rejects if they do not become Ready. Open connections to pods break. */
  async reset(): Promise<void> {
    await restoreUntilReady(this.send, this.saved());
  }

  /** Starts an independent cluster from the snapshot, to which it can reset. This needs a user other than root. */
  async fork(): Promise<RealCluster> {
    return forkOf(this.name, this.saved(), newName());
  }

  /** Makes the snapshot the origin of `workerCluster()`, in this process and in those that it starts from now on. */
  share(): void {
    process.env[sharedVariable] = JSON.stringify({ name: this.name, snapshot: this.saved() });
  }

  /** `127.0.0.1:PORT`, which leads from the host to a Service's ready pods. It stays the same after a reset. */
  async address(service: string, options: AddressOptions = {}): Promise<string> {
    checkOptionNames('cluster.address', options, ['port', 'namespace']);
    const spec = { service, namespace: options.namespace, port: options.port?.toString() };
    return (await this.send<{ address: string }>('serviceaddresses', { spec })).address;
  }

  /** Stops the cluster and its workers' forks, and deletes their data. It may be called again. */
  async close(): Promise<void> {
    const forks = (await runOrrery<Partial<Started>[]>('list', [])).flatMap(({ name }) =>
      name?.startsWith(`${this.name}-`) ? name : [],
    );
    await Promise.all([this.name, ...forks].map((name) => runOrrery('down', [name, '--remove'])));
  }

  private saved(): string {
    if (this.snapshot === undefined) throw new Error(`cluster ${this.name} has no snapshot yet: call save() first`);
    return this.snapshot;
  }
}

async function forkOf(original: string, snapshot: string, name: string): Promise<RealCluster> {
  const flags = [`--name=${original}`, '--volumes', `--snapshot=${snapshot}`, `--remove-with=${process.pid}`];
  const { kubeconfig } = await runOrrery<Started>('fork', [name, ...flags]);
  return new RealCluster(name, kubeconfig, snapshot);
}

function newName(): string {
  return `test-${randomBytes(4).toString('hex')}`;
}
