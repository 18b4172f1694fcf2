import { type ApiObject, Namespace, ResourceTable, type ResourceType, resourceType } from '@orrery/api/objects';
import type { Discovery } from '@orrery/client';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { patiently } from '../cluster/patiently.ts';
import { ChaosError, messageOf } from '../description/chaos-error.ts';
import type { Manifest } from '../description/experiment.ts';

const fieldManager = 'orrery-chaos';

/** The namespace of one run, and the objects in it. */
export class Stage {
  /** What it has applied, by `KIND NAME`. */
  private readonly made = new Map<string, Manifest>();
  private discovery: Discovery | undefined;

  constructor(
    private readonly cluster: ChaosCluster,
    readonly namespace: string,
  ) {}

  async open(signal: AbortSignal): Promise<void> {
    const { cluster, namespace: name } = this;
    const patch = {
      type: 'apply',
      body: { metadata: { labels: { 'app.kubernetes.io/managed-by': fieldManager } } },
    } as const;
    await patiently(cluster, signal, () =>
      cluster.api.patch(Namespace, { namespace: '', name }, patch, { fieldManager }),
    );
    this.discovery = await patiently(cluster, signal, () => cluster.api.discover());
  }

  /** Throws `ChaosError`. */
  async apply(body: Manifest, signal: AbortSignal): Promise<ApiObject> {
    const applied = await this.write(body, 'applied', signal);
    this.made.set(labelOf(body), body);
    return applied;
  }

  /** A strategic merge patch, as `kubectl patch` sends; a merge patch for custom resources. Throws `ChaosError`. */
  patch(body: Manifest, signal: AbortSignal): Promise<ApiObject> {
    return this.write(body, 'patched', signal);
  }

  /** Does not wait for finalizers. Throws `ChaosError`. */
  async delete(body: Manifest, signal: AbortSignal): Promise<void> {
    const { cluster } = this;
    const type = this.typeOf(body);
    await patiently(cluster, signal, () =>
      cluster.api.delete(type, this.keyOf(body), { propagationPolicy: 'Background' }),
    ).catch((cause: unknown) => {
      throw new ChaosError(`${labelOf(body)} was not deleted: ${messageOf(cause)}`, { cause });
    });
  }

  get(body: Manifest): Promise<ApiObject | undefined> {
    return this.cluster.api.get(this.typeOf(body), this.keyOf(body));
  }

  /** Those that it has applied, and that still exist. */
  async remaining(): Promise<ApiObject[]> {
    const found = await Promise.all([...this.made.values()].map((body) => this.get(body)));
    return found.filter((object) => object !== undefined);
  }

  /** Deletes the namespace, and then its own objects, which so need no namespace controller. Does not wait until they are gone. */
  async close(signal: AbortSignal): Promise<void> {
    const { cluster, namespace: name } = this;
    await patiently(cluster, signal, () => cluster.api.delete(Namespace, { namespace: '', name }));
    // What a webhook protects is named when it stays.
    await Promise.allSettled([...this.made.values()].map((body) => this.delete(body, signal)));
  }

  private async write(body: Manifest, how: 'applied' | 'patched', signal: AbortSignal): Promise<ApiObject> {
    const { cluster } = this;
    const type = this.typeOf(body);
    const merge = isBuiltIn(body) ? 'strategic' : 'merge';
    const patch =
      how === 'applied' ? ({ type: 'apply', body, force: true } as const) : ({ type: merge, body } as const);
    try {
      return await patiently(cluster, signal, () => cluster.api.patch(type, this.keyOf(body), patch, { fieldManager }));
    } catch (cause) {
      const isPartial = how === 'applied' && messageOf(cause).includes('Required value');
      const hint = isPartial ? '; apply takes a whole object, and patch single fields' : '';
      throw new ChaosError(`${labelOf(body)} was not ${how}: ${messageOf(cause)}${hint}`, { cause });
    }
  }

  private keyOf({ metadata: { name } }: Manifest) {
    return { namespace: this.namespace, name };
  }

  private typeOf({ apiVersion, kind }: Manifest): ResourceType<ApiObject> {
    const [version = '', group = ''] = apiVersion.split('/').reverse();
    const served = this.discovery?.resources.find((one) => one.group === group && one.kind === kind);
    if (served === undefined) throw new ChaosError(`the API has no kind ${kind} in ${apiVersion}`);
    if (!served.namespaced) throw new ChaosError(`a ${kind} lives in no namespace, and would outlive the experiment`);
    return resourceType<ApiObject>(group, version, served.resource);
  }
}

export function isBuiltIn({ apiVersion, kind }: Manifest): boolean {
  const [version = '', group = ''] = apiVersion.split('/').reverse();
  return ResourceTable.ofAnyVersion().byKind(group, version, kind) !== undefined;
}

export function labelOf({ kind, metadata }: Pick<Manifest, 'kind' | 'metadata'>): string {
  return `${kind} ${metadata.name}`;
}
