import { KubernetesRelease, type ReleaseChoice, ResourceTable } from '@orrery/api';
import { type Bus, MemoryBroker, Subjects } from '@orrery/bus';
import { CertificateAuthority } from '@orrery/certificates';
import { type ApiWatcher, BusApiClient } from '@orrery/client';
import { checkedRevision, type History, type Moment, type Operation, versionAt } from '@orrery/history';
import type { Host } from '@orrery/runtime';
import { Startup } from '@orrery/service';
import { TrustedAuthorities } from '../authentication/certificates/trusted-authorities.ts';
import { RbacPolicy } from '../authorization/rbac/rbac-policy.ts';
import { ObjectCache } from '../cache/object-cache.ts';
import { BusFace } from '../http/bus-face.ts';
import { HttpsServer } from '../http/https-server.driver.ts';
import { type PastState, pastPipeline } from './past-pipeline.ts';
import { RecordedStore } from './recorded-store.ts';

export interface PastOptions extends ReleaseChoice {
  readonly history: History;
  readonly revision: number;
  /** In real time: TLS and clients are. Its disk is not used. */
  readonly host: Host;
  /** The cluster's `--runtime-config`. */
  readonly runtimeConfig?: readonly string[] | undefined;
}

/** Where the server listens, and an administrator's credentials that no other server accepts. All PEM. */
export interface PastEndpoint {
  readonly server: string;
  readonly certificateAuthority: string;
  readonly user: string;
  readonly certificate: string;
  readonly key: string;
}

const loopback = '127.0.0.1';
const user = 'kubernetes-admin';
const subjects = new Subjects('past');

/** The API of a cluster as it was at one revision. It writes nothing and connects to nothing. */
export class PastApiServer {
  /** Reads as an administrator, without a socket. */
  readonly api: ApiWatcher;
  private readonly startup = new Startup();
  private endpoint: Promise<PastEndpoint> | undefined;

  private constructor(
    private readonly state: PastState,
    bus: Bus,
  ) {
    this.api = new BusApiClient(bus, subjects, 'system:admin', { timers: state.host.timers, attemptsMax: 1 });
  }

  /** Throws `HistoryError`. */
  static async start({ history, revision, host, runtimeConfig, ...choice }: PastOptions): Promise<PastApiServer> {
    const operations = await history.operations();
    const moment = await momentOf(history, operations, revision);
    const kubernetesVersion = versionAt(operations, revision, choice.kubernetesVersion);
    const release = KubernetesRelease.of({ ...choice, kubernetesVersion });
    const store = await RecordedStore.open(history, revision);
    const bus = new MemoryBroker({ timers: host.timers }).connect();
    const cache = new ObjectCache(store, bus, subjects, host);
    const rbac = new RbacPolicy(ResourceTable.builtIn(), cache);
    const state = { moment, store, cache, rbac, runtimeConfig, release, host };
    const server = new PastApiServer(state, bus);
    await server.startup.run({ stop: () => bus.close() });
    await server.startup.run({ start: () => cache.fill(), stop: () => cache.stop() });
    await server.startup.run(rbac);
    await server.startup.run(new BusFace(bus, subjects, pastPipeline(state)));
    return server;
  }

  /** Ages in tables are as of its time. */
  get moment(): Moment {
    return this.state.moment;
  }

  /** Opens a free HTTPS port on loopback at the first call. */
  listen(): Promise<PastEndpoint> {
    this.endpoint ??= this.openPort();
    return this.endpoint;
  }

  /** May be called twice. */
  close(): Promise<void> {
    return this.startup.stop();
  }

  private async openPort(): Promise<PastEndpoint> {
    const { clock, timers } = this.state.host;
    const authority = await CertificateAuthority.create('orrery-at', clock);
    const [serving, client] = await Promise.all([
      authority.issue({ commonName: 'kube-apiserver', names: [loopback] }),
      authority.issue({ commonName: user, organizations: ['system:masters'] }),
    ]);
    const { certificate: certificateAuthority } = authority.keyPair;
    const pipeline = pastPipeline(this.state, new TrustedAuthorities(certificateAuthority, clock));
    const config = { bindAddress: loopback, port: 0, ...serving, clientCertificateAuthority: certificateAuthority };
    const https = new HttpsServer(config, (request) => pipeline.handle(request), timers);
    await this.startup.run(https);
    return { server: `https://${loopback}:${https.port}`, certificateAuthority, user, ...client };
  }
}

/** A revision that changed no object has the time of the last one that did, and the last write of a restore the time that it set. */
async function momentOf(history: History, operations: readonly Operation[], revision: number): Promise<Moment> {
  const span = await history.span();
  checkedRevision(span, revision);
  const [change] = await history.changes({ upTo: revision, limit: 1, newestFirst: true });
  const known = [span.first, ...span.gaps.map(({ before }) => before), span.last, ...(change ? [change] : [])];
  const restored = operations.flatMap(({ kind, start, end }) =>
    kind === 'restore' && end && end.revision > start.revision ? end : [],
  );
  const earlier = [...known, ...restored].filter((one) => one.revision <= revision);
  return { revision, timeMs: earlier.reduce((one, other) => (other.revision >= one.revision ? other : one)).timeMs };
}
