import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Bus, isRefusal, NatsBus, Subjects } from '@orrery/bus';
import {
  choicesOf,
  chosenComponents,
  defaultFlags,
  existingState,
  identityOf,
  loginOf,
  loginsOf,
  type Passwords,
  ports,
  type State,
} from '@orrery/deploy';
import { type Host, MemoryLogger, systemHost } from '@orrery/runtime';
import { RevisionHistory, type ServiceFile } from '@orrery/service';
import { quoted } from '../../terminal/quoted.ts';
import { CommandError } from '../../terminal/terminal.ts';
import { onCompose } from './on-compose.driver.ts';
import { onKubernetes } from './on-kubernetes.driver.ts';
import type { DeployedContainer, Platform } from './platform.ts';

type BusAccess = NonNullable<ServiceFile<unknown>['bus']>;

export interface DeployedInstance extends DeployedContainer {
  /** Its name in `orrery status`. */
  readonly unit: string;
  /** Its name on the bus. */
  readonly instance: string;
}

/** The deployment has NATS servers of its own, and none runs. */
export class NoNatsError extends CommandError {}

const loggedMax = 100;
const connectTimeoutMs = 5_000;

/** A command's way to the deployment of a directory. */
export class DeploymentLink {
  readonly host: Host = systemHost({ dataFolder: '.', logger: new MemoryLogger([], {}, loggedMax) });
  /** The directory's `bus.json`. */
  readonly busFile: { readonly cluster: string; readonly bus: BusAccess; readonly instances: object };
  readonly subjects: Subjects;
  /** What this command has seen of storage. */
  readonly revisions = new RevisionHistory(this.host.clock);
  private readonly buses = new Map<string, Promise<Bus>>();
  private servers: Promise<string[]> | undefined;

  private constructor(
    readonly directory: string,
    readonly state: State,
    readonly platform: Platform,
    /** As of the command's start. */
    readonly instances: readonly DeployedInstance[],
  ) {
    this.busFile = JSON.parse(readFileSync(join(directory, 'bus.json'), 'utf8'));
    this.subjects = new Subjects(this.busFile.cluster);
  }

  /** Throws `UsageError`. */
  static async open(directory: string): Promise<DeploymentLink> {
    const state = existingState(directory);
    const platform = (await onCompose(identityOf(state))) ?? (await onKubernetes(directory, state));
    const known = chosenComponents(choicesOf({ ...defaultFlags, ...state.flags }, [], state));
    const instances = (await platform.containers()).map((container) => {
      const { replica, component, program } = container;
      const { perNode, onNode } = known.find(({ name }) => name === component) ?? {};
      const node = replica.replace(component, 'node');
      if (perNode) return { ...container, unit: `${program}-${node}`, instance: node };
      // It takes the host name of the first node.
      return { ...container, unit: replica, instance: onNode ? 'node-1' : replica };
    });
    return new DeploymentLink(directory, state, platform, instances);
  }

  /** For advice. */
  get flag(): string {
    return `--deployment ${quoted(this.directory)}`;
  }

  running(program: string): DeployedInstance[] {
    return this.instances.filter((one) => one.program === program && one.state === 'running');
  }

  /** Throws `NoNatsError`. */
  async accessOf(user: string): Promise<BusAccess> {
    if (this.state.flags['nats-url']) return { ...this.busFile.bus, user };
    const running = this.running('nats');
    // Without a quorum of JetStream none is ready, but they still carry requests.
    const ready = running.some(({ isReady }) => isReady) ? running.filter(({ isReady }) => isReady) : running;
    if (ready.length === 0) throw new NoNatsError(`no NATS server runs; see orrery status ${this.flag}`);
    this.servers ??= Promise.all(ready.map((server) => this.platform.reach(server, ports.bus)));
    return this.accessTo(await this.servers, user, loginsOf(this.state).inUse);
  }

  /** Whether this NATS server lets in a client with these passwords. Throws what `NatsBus.connect` throws for other reasons. */
  async accepts(server: DeployedInstance, passwords: Passwords): Promise<boolean> {
    const access = this.accessTo([await this.platform.reach(server, ports.bus)], 'orrery', passwords);
    try {
      await (await NatsBus.connect({ ...this.host, ...access, connectTimeoutMs })).close();
      return true;
    } catch (error) {
      if (isRefusal(error)) return false;
      throw error;
    }
  }

  private accessTo(servers: readonly string[], user: string, passwords: Passwords): BusAccess {
    const certFile = join(this.directory, 'bus.pem');
    const tls = { caFile: join(this.directory, 'bus-ca.pem'), certFile, keyFile: certFile };
    return { servers, user, ...loginOf(user, passwords), tls };
  }

  /** Throws `NoNatsError`, and what `NatsBus.connect` throws. */
  bus(user = 'orrery'): Promise<Bus> {
    return this.buses.getOrInsertComputed(user, async () =>
      NatsBus.connect({ ...this.host, ...(await this.accessOf(user)), connectTimeoutMs }),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled([...this.buses.values()].map(async (bus) => (await bus).close()));
    this.platform.close?.();
  }
}
