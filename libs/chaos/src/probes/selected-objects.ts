import {
  type ApiObject,
  CustomResourceDefinition,
  isResourceNamed,
  namedBuiltInResources,
  namedCustomResource,
  type ResourceType,
  resourceType,
} from '@orrery/api/objects';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { ChaosError } from '../description/chaos-error.ts';
import type { Probe } from '../description/probe.ts';

/** The objects that a probe's `resource`, `name` and `labels` select. */
export class SelectedObjects {
  private served: { readonly type: ResourceType<ApiObject>; readonly namespace: string } | undefined;

  constructor(
    private readonly api: ChaosCluster['api'],
    private readonly probe: Probe,
    private readonly namespace: string,
  ) {}

  /** For a claim: `websites/shop`, `pods with app=web`. */
  get text(): string {
    const { resource, name, labels } = this.probe;
    return name === undefined ? `${resource}${labels ? ` with ${labels}` : ''}` : `${resource}/${name}`;
  }

  /** The objects, and CEL's variables for them. Throws `ChaosError` for an unknown resource. */
  async read(): Promise<{ objects: ApiObject[]; variables: Record<string, unknown> }> {
    const { resource, name, labels: labelSelector } = this.probe;
    if (resource === undefined) return { objects: [], variables: {} };
    this.served ??= await this.resolve(resource);
    const { type, namespace } = this.served;
    if (name === undefined) {
      const { items: objects } = await this.api.list(type, { ...(namespace && { namespace }), labelSelector });
      return { objects, variables: { objects } };
    }
    const object = await this.api.get(type, { namespace, name });
    return { objects: object ? [object] : [], variables: { object: object ?? null } };
  }

  private async resolve(spelling: string) {
    const [{ resources }, { items }] = await Promise.all([
      this.api.discover(),
      this.api.list(CustomResourceDefinition),
    ]);
    const named = [...namedBuiltInResources(), ...items.map(({ spec }) => namedCustomResource(spec))];
    for (const { group, names, versions } of named.filter((one) => isResourceNamed(one, spelling))) {
      const served = resources.find((one) => one.group === group && one.resource === names[0]);
      if (!served) continue;
      const version = versions.find((one) => spelling.split('.')[1] === one) ?? served.version;
      const type = resourceType<ApiObject>(group, version, served.resource);
      return { type, namespace: served.namespaced ? this.namespace : '' };
    }
    throw new ChaosError(`the API has no resource "${spelling}"`);
  }
}
