import type { ApiObject, LookupKey, ResourceType } from '@orrery/api/objects';
import { type ApiServerConfig, decryptHistory, type PastApiServer, startPastApiServer } from '@orrery/apiserver';
import type { ApiWatcher } from '@orrery/client';
import { kubeconfig } from '@orrery/cluster';
import type { ObjectReport } from '@orrery/diagnosis';
import {
  type Diff,
  diff,
  diffText,
  type History,
  resolveKind,
  resolveMoment,
  resolveSince,
  type When,
} from '@orrery/history';
import { type Clock, type Host, type Logger, type Milliseconds, systemHost } from '@orrery/runtime';
import { checkedKey } from './check-options.ts';
import type { TestDiagnosis } from './test-diagnosis.ts';

/** The cluster as it was at one revision. */
export interface PastCluster {
  /** The revision that it shows. */
  readonly revision: number;
  /** By the cluster's clock. */
  readonly timeMs: Milliseconds;
  /** Gets, lists and watches as an administrator. Writes are rejected with 403. */
  readonly api: ApiWatcher;
  /** YAML for kubectl. Opens an HTTPS port on loopback at the first call; the cluster needs no `https`. */
  kubeconfig(): Promise<string>;
  /** Frees it early. Otherwise it is closed with the cluster. */
  close(): Promise<void>;
}

/** Which objects `cluster.diff` compares. */
export interface ClusterDiffOptions {
  /** Only objects of this resource. */
  readonly type?: ResourceType<ApiObject>;
  /** Only objects in this namespace. Default: all. */
  readonly namespace?: string;
  /** Also Leases and Events, which are left out unless they are the `type`. */
  readonly all?: boolean;
}

/** Options of `cluster.why`. */
export interface ClusterWhyOptions {
  /** Explain the object as it was at this moment. Default: now. */
  readonly at?: When;
}

/** `String(result)` is what the command line prints. */
export type Printable<T> = T & {
  /** The text that the command line prints. */
  toString(): string;
};

interface PastParts {
  readonly recording: () => Promise<History>;
  readonly apiServer: Partial<ApiServerConfig> | undefined;
  readonly diagnosis: TestDiagnosis;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** `at`, `diff` and `why` of a test cluster. Past API servers run in real time: they move nothing in the cluster. */
export class TestPast {
  private readonly servers = new Set<PastApiServer>();
  private readonly host: Host;
  private decrypted: ReturnType<typeof decryptHistory> | undefined;
  private isClosed = false;

  constructor(private readonly parts: PastParts) {
    this.host = systemHost({ dataFolder: '.', logger: parts.logger });
  }

  async at(when: When): Promise<PastCluster> {
    const history = await this.history();
    const revision = await this.revisionOf(history, when);
    const { runtimeConfig, kubernetesVersion, featureGates } = this.parts.apiServer ?? {};
    const server = await startPastApiServer({
      history,
      revision,
      host: this.host,
      runtimeConfig,
      kubernetesVersion,
      featureGates,
    });
    const close = (): Promise<void> => {
      this.servers.delete(server);
      return server.close();
    };
    this.servers.add(server);
    if (this.isClosed) await close();
    const config = async () => kubeconfig({ ...(await server.listen()), cluster: `at-${revision}` });
    return { ...server.moment, api: server.api, kubeconfig: config, close };
  }

  async diff(from: When, to: When, { type, namespace, all }: ClusterDiffOptions): Promise<Printable<Diff>> {
    const history = await this.history();
    const [before, after] = [
      await resolveSince(history, from, this.parts.clock.now()),
      await this.revisionOf(history, to),
    ];
    const stored = type && (await resolveKind(history, kindText(type), after));
    const options = {
      ...(stored && { group: stored.group, resource: stored.resource }),
      ...(namespace !== undefined && stored?.namespaced !== false && { namespace }),
      ...(all && { all }),
    };
    return printable(await diff(history, before, after, options), diffText);
  }

  async why<T extends ApiObject>(
    type: ResourceType<T>,
    key: LookupKey,
    field: string | undefined,
    { at: when = 'now' }: ClusterWhyOptions,
  ): Promise<Printable<ObjectReport>> {
    const { namespace = '', name } = checkedKey('why', key, type);
    const history = await this.history();
    const at = await this.revisionOf(history, when);
    const { diagnosis } = this.parts;
    const { objectReport, objectReportText } = await diagnosis.library();
    const source = { history, at, ...(when === 'now' && (await diagnosis.present(history))) };
    return printable(
      await objectReport(source, { object: `${kindText(type)}/${name}`, namespace, field }),
      objectReportText,
    );
  }

  async close(): Promise<void> {
    this.isClosed = true;
    for (const server of this.servers) await server.close();
    this.servers.clear();
    // A failure was thrown to the caller that needed it.
    await (await this.decrypted?.catch(() => undefined))?.close();
  }

  private revisionOf(history: History, when: When): Promise<number> {
    return resolveMoment(history, when, this.parts.clock.now());
  }

  private async history(): Promise<History> {
    if (this.isClosed) throw new Error('the cluster is closed');
    const history = await this.parts.recording();
    const path = this.parts.apiServer?.encryption?.path;
    if (path === undefined) return history;
    this.decrypted ??= decryptHistory(history, path, this.host);
    return this.decrypted;
  }
}

function kindText({ resource, group }: Pick<ResourceType<ApiObject>, 'resource' | 'group'>): string {
  return group === '' ? resource : `${resource}.${group}`;
}

/** Not enumerable, so that the result still equals its plain data. */
function printable<T extends object>(value: T, text: (value: T) => string): Printable<T> {
  return Object.defineProperty(value, 'toString', { value: () => text(value) });
}
