import { type ApiObject, Namespace, ResourceTable, resourceType } from '@orrery/api/objects';
import type { Discovery } from '@orrery/client';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { patiently } from '../cluster/patiently.ts';
import { ChaosError, messageOf } from '../description/chaos-error.ts';
import type { Manifest } from '../description/experiment.ts';

const fieldManager = 'orrery-chaos';

/** The namespace of one run, and the objects in it. */
export class Stage {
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
  apply(body: Manifest, signal: AbortSignal): Promise<void> {
    return this.write(body, 'applied', signal);
  }

  /** A strategic merge patch, as `kubectl patch` sends; a merge patch for custom resources. Throws `ChaosError`. */
  patch(body: Manifest, signal: AbortSignal): Promise<void> {
    return this.write(body, 'patched', signal);
  }

  private async write(body: Manifest, how: 'applied' | 'patched', signal: AbortSignal): Promise<void> {
    const { cluster, namespace } = this;
    const { apiVersion, kind, metadata } = body;
    const [version = '', group = ''] = apiVersion.split('/').reverse();
    const served = this.discovery?.resources.find((one) => one.group === group && one.kind === kind);
    if (served === undefined) throw new ChaosError(`the API has no kind ${kind} in ${apiVersion}`);
    if (!served.namespaced) throw new ChaosError(`a ${kind} lives in no namespace, and would outlive the experiment`);
    const type = resourceType<ApiObject>(group, version, served.resource);
    const key = { namespace, name: metadata.name };
    const merge = ResourceTable.ofAnyVersion().byKind(group, version, kind) ? 'strategic' : 'merge';
    const patch =
      how === 'applied' ? ({ type: 'apply', body, force: true } as const) : ({ type: merge, body } as const);
    try {
      await patiently(cluster, signal, () => cluster.api.patch(type, key, patch, { fieldManager }));
    } catch (cause) {
      const isPartial = how === 'applied' && messageOf(cause).includes('Required value');
      const hint = isPartial ? '; apply takes a whole object, and patch single fields' : '';
      throw new ChaosError(`${kind} ${metadata.name} was not ${how}: ${messageOf(cause)}${hint}`, { cause });
    }
  }

  /** Does not wait until the namespace is gone. */
  close(signal: AbortSignal): Promise<void> {
    const { cluster, namespace: name } = this;
    return patiently(cluster, signal, () => cluster.api.delete(Namespace, { namespace: '', name }));
  }
}
