import { type ApiObject, Namespace, resourceType } from '@orrery/api/objects';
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
  async apply(body: Manifest, signal: AbortSignal): Promise<void> {
    const { cluster, namespace } = this;
    const { apiVersion, kind, metadata } = body;
    const [version = '', group = ''] = apiVersion.split('/').reverse();
    const served = this.discovery?.resources.find((one) => one.group === group && one.kind === kind);
    if (served === undefined) throw new ChaosError(`the API has no kind ${kind} in ${apiVersion}`);
    if (!served.namespaced) throw new ChaosError(`a ${kind} lives in no namespace, and would outlive the experiment`);
    const type = resourceType<ApiObject>(group, version, served.resource);
    const key = { namespace, name: metadata.name };
    try {
      await patiently(cluster, signal, () =>
        cluster.api.patch(type, key, { type: 'apply', body, force: true }, { fieldManager }),
      );
    } catch (cause) {
      throw new ChaosError(`${kind} ${metadata.name} was not applied: ${messageOf(cause)}`, { cause });
    }
  }

  /** Does not wait until the namespace is gone. */
  close(signal: AbortSignal): Promise<void> {
    const { cluster, namespace: name } = this;
    return patiently(cluster, signal, () => cluster.api.delete(Namespace, { namespace: '', name }));
  }
}
