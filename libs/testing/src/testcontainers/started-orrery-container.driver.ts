import { randomUUID } from 'node:crypto';
import { readKubeconfig } from '@orrery/client';
import type { ProblemReport } from '@orrery/diagnosis';
import { AbstractStartedContainer, type StartedTestContainer } from 'testcontainers';
import { requestControl } from '../real-cluster/control-request.driver.ts';
import {
  RemoteChaos,
  RemoteClock,
  restoreUntilReady,
  type SendControl,
  saveWithVolumes,
} from '../real-cluster/remote-control.ts';
import { withImageArchive } from './image-archive.driver.ts';

export const apiPort = 6443;

/** A running `OrreryContainer`, with all methods of Testcontainers' started containers. `stop()` deletes the cluster. Warnings go to standard error. */
export class StartedOrreryContainer extends AbstractStartedContainer {
  private readonly send: SendControl = (...request) => requestControl(readKubeconfig(this.getKubeConfig()), ...request);
  private snapshot: string | undefined;
  /** Reads, advances and pauses the cluster's time. */
  readonly clock: RemoteClock = new RemoteClock(this.send);
  /** Injects faults. */
  readonly chaos: RemoteChaos = new RemoteChaos(this.send);

  /** Use `OrreryContainer.start()`. */
  constructor(
    started: StartedTestContainer,
    private readonly kubeconfig: string,
  ) {
    super(started);
  }

  /** The text of an administrator's kubeconfig, for clients on this host. Its port can change with `restart()`. */
  getKubeConfig(): string {
    const host = this.getHost();
    return this.kubeconfigFor(`${/^[\da-f]*:/i.test(host) ? `[${host}]` : host}:${this.getMappedPort(apiPort)}`);
  }

  /** The same for other containers on its network. `networkAlias` is one of those that `withNetworkAliases` was given. */
  getAliasedKubeConfig(networkAlias: string): string {
    return this.kubeconfigFor(`${networkAlias}:${apiPort}`);
  }

  /** Loads images into the nodes. Each source is an archive file on this host, or the name of an image in the container's engine. */
  async loadImage(...sources: string[]): Promise<void> {
    for (const source of sources) {
      // Not in /tmp, which may be a mount that the engine's copy does not see.
      const target = `/var/lib/orrery/image-${randomUUID()}.tar`;
      await withImageArchive(source, (file) => this.copyFilesToContainer([{ source: file, target }]));
      await execIn(this, ['orrery', 'image', 'load', target]).finally(() => this.exec(['rm', '-f', target]));
    }
  }

  /** Saves the objects and the files in volumes, replacing any snapshot of that name. `reset` then uses this snapshot. */
  async save(name: string): Promise<void> {
    await saveWithVolumes(this.send, name);
    this.snapshot = name;
  }

  /** Restores a snapshot, by default the one saved last, and resolves when its pods are Ready again. Rejects if they do not become Ready. */
  async reset(snapshot = this.snapshot): Promise<void> {
    if (snapshot === undefined) throw new Error('the cluster has no snapshot yet: call save() first');
    await restoreUntilReady(this.send, snapshot);
  }

  /** Waits until no controller has work left. */
  async settle(): Promise<void> {
    await this.send('settles', { spec: {} });
  }

  /** What is wrong in the cluster or one namespace, grouped by root cause, as `orrery why` lists it. */
  problems(options: { readonly namespace?: string } = {}): Promise<ProblemReport> {
    return this.send('diagnoses', { spec: options });
  }

  private kubeconfigFor(address: string): string {
    return this.kubeconfig.replace(/\bserver: \S+/, () => `server: https://${address}`);
  }
}

/** The standard output of a command in the container. Its warnings go to standard error, or into the error that is thrown. */
export async function execIn(container: StartedTestContainer, command: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await container.exec(command);
  if (exitCode !== 0) throw new Error(`${command.join(' ')} failed (exit code ${exitCode}):\n${stderr.trim()}`);
  process.stderr.write(stderr);
  return stdout;
}
