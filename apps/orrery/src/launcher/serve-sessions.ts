import type { ClusterLauncher } from '@orrery/cluster';
import { errorMessage, type Host, type Milliseconds, withDeadline } from '@orrery/runtime';
import { AdminStream } from '../channels/admin/admin-stream.driver.ts';
import { ownBuild } from '../host/own-build.ts';
import { currentInstallation, type Installation, restartUntilHealthy } from './instance-builds.ts';

/** The only line of the verb `serve`. */
export interface OpenedSession {
  readonly instances: readonly string[];
  /** For the bundles, relative to the data directory. It is removed when the session ends. */
  readonly directory: string;
}

/** The verb `serve-build`. */
export interface ServedBuild {
  readonly service: string;
  /** The paths of Node, and of the service's bundle. */
  readonly node: string;
  readonly program: string;
}

/** `superseded`: a later build, or the end of the session, has interrupted this one. */
export type BuildOutcome = 'running' | 'superseded';

type SessionHost = Pick<Host, 'timers' | 'logger' | 'disk'>;

/** For one instance to become healthy. */
const startTimeout: Milliseconds = 60_000;

/**
 * The launcher's side of `nx serve`. A session lasts as long as its connection, so the instances return to their former build even if the client is
 * killed. They remain children of the launcher throughout.
 */
export class ServeSessions {
  private readonly sessions = new Map<string, ServeSession>();
  private readonly stopping = new AbortController();

  constructor(
    private readonly launcher: ClusterLauncher,
    private readonly host: SessionHost,
  ) {}

  async open(service: string): Promise<AdminStream<OpenedSession>> {
    await this.sessions.get(service)?.ended;
    if (this.sessions.has(service)) throw new Error(`another nx serve runs ${service} in this cluster; stop it first`);
    const instances = this.launcher.allPlans.flatMap((plan) => (plan.service === service ? plan.unit : []));
    if (instances.length === 0)
      throw new Error(
        `this cluster runs no ${service}: it was omitted with --without, is not needed with these options, or is newer than the cluster`,
      );
    const directory = `run/serve-${service}`;
    const session = new ServeSession(this.launcher, instances, this.host, this.stopping.signal, async () => {
      await this.host.disk.remove(directory);
      this.sessions.delete(service);
    });
    this.sessions.set(service, session);
    return new AdminStream(async ({ send, signal }) => {
      send({ instances, directory });
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      await session.end().catch((error: unknown) => this.host.logger.warn('build not restored', { service, error }));
    });
  }

  /** Restarts the instances one at a time. Throws for the first that fails, once that runs its last healthy build again. */
  run({ service, node, program }: ServedBuild): Promise<BuildOutcome> {
    const session = this.sessions.get(service);
    if (session === undefined || session.ended) throw new Error(`no session of nx serve is open for ${service}`);
    return session.run({ node, program, build: { ...ownBuild, commit: 'nx serve' }, isServed: true });
  }

  /** Resolves when the instances run the builds that they had before the session. */
  async end(service: string): Promise<void> {
    await this.sessions.get(service)?.end();
  }

  /** The cluster is stopping: no instance is started again. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.allSettled([...this.sessions.values()].map((session) => session.end()));
  }
}

class ServeSession {
  /** Set once the session is ending. Never rejects. */
  ended: Promise<unknown> | undefined;
  private restored: Promise<void> | undefined;
  /** By instance: its build before the session, and the last one with which it became healthy. */
  private readonly former: ReadonlyMap<string, Installation>;
  private readonly lastHealthy: Map<string, Installation>;
  private readonly restarted = new Set<string>();
  private rollout = new AbortController();

  constructor(
    private readonly launcher: ClusterLauncher,
    instances: readonly string[],
    private readonly host: SessionHost,
    private readonly stopping: AbortSignal,
    private readonly cleanUp: () => Promise<void>,
  ) {
    this.former = new Map(instances.map((name) => [name, installationOf(launcher.unit(name))]));
    this.lastHealthy = new Map(this.former);
  }

  async run(installation: Installation): Promise<BuildOutcome> {
    const signal = this.nextRollout();
    for (const [instance, fallback] of [...this.lastHealthy]) {
      try {
        await this.restart(instance, installation, signal);
      } catch (cause) {
        await this.restart(instance, fallback, signal).catch((error: unknown) => {
          if (!signal.aborted) throw error;
        });
        if (signal.aborted) return 'superseded';
        throw new Error(`${instance} runs its previous build, because the new one failed: ${errorMessage(cause)}`, {
          cause,
        });
      }
    }
    return 'running';
  }

  end(): Promise<void> {
    this.restored ??= this.restore().finally(this.cleanUp);
    this.ended = Promise.allSettled([this.restored]);
    return this.restored;
  }

  /** An instance that stays unhealthy does not keep the others from being restored. */
  private async restore(): Promise<void> {
    const signal = this.nextRollout();
    const problems: string[] = [];
    for (const [instance, installation] of this.former)
      if (this.restarted.has(instance))
        await this.restart(instance, installation, signal).catch((error: unknown) => {
          if (!signal.aborted) problems.push(`${instance}: ${errorMessage(error)}`);
        });
    if (problems.length > 0) throw new Error(`not healthy with the cluster's own build: ${problems.join('; ')}`);
  }

  /** Interrupts the current one, so that a build that hangs does not delay its fix. */
  private nextRollout(): AbortSignal {
    this.rollout.abort();
    this.rollout = new AbortController();
    return AbortSignal.any([this.rollout.signal, this.stopping]);
  }

  private async restart(instance: string, installation: Installation, rollout: AbortSignal): Promise<void> {
    const { timers } = this.host;
    const unit = this.launcher.unit(instance);
    this.restarted.add(instance);
    await withDeadline(
      timers,
      startTimeout,
      (signal) => restartUntilHealthy(unit, installation, timers, signal),
      rollout,
    );
    this.lastHealthy.set(instance, installation);
  }
}

function installationOf({ instance }: { instance: string }): Installation {
  const installation = currentInstallation(instance);
  if (installation) return installation;
  throw new Error(
    `${instance} has no process of its own; start the cluster with --processes --node-processes separate`,
  );
}
