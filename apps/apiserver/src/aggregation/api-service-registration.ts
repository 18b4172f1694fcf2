import type { APIService, CustomResourceDefinition, GroupVersion, ResourceInfo, ResourceTable } from '@orrery/api';
import { conditionIsTrue } from '@orrery/custom-resource';
import type { Host, Milliseconds } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { SystemObject, SystemWriter } from '../registry/system-writer.ts';
import { type ApiServicePriority, builtInPriority, customPriority } from './api-service-priorities.ts';
import type { ApiServices } from './api-services.ts';
import { FollowingLoop } from './cache-follower.ts';

const managedLabel = 'kube-aggregator.kubernetes.io/automanaged';
const checkInterval: Milliseconds = 5 * 60_000;
const retryDelay: Milliseconds = 1_000;

export interface RegistrationDependencies {
  readonly table: ResourceTable;
  readonly info: ResourceInfo;
  readonly services: ApiServices;
  readonly writer: SystemWriter;
  readonly cache: ObjectCache;
  readonly host: Host;
}

/**
 * Registers what this server serves as APIServices: built-in group versions once, at the start, so that an administrator may replace them; those of
 * CustomResourceDefinitions for as long as they exist.
 */
export class ApiServiceRegistration {
  readonly loop: FollowingLoop;
  private builtInDone = false;

  constructor(private readonly parts: RegistrationDependencies) {
    const { cache, host } = parts;
    const options = { name: 'registration of API services', interval: checkInterval, retryDelay };
    const definitions = { group: 'apiextensions.k8s.io', resource: 'customresourcedefinitions' };
    this.loop = new FollowingLoop(() => this.run(), options, [definitions], cache, host);
  }

  get hasRegisteredBuiltIns(): boolean {
    return this.builtInDone;
  }

  private async run(): Promise<boolean> {
    const { table, services, info, writer } = this.parts;
    if (!this.builtInDone) {
      const builtIn = table.groupVersions().flatMap((groupVersion) => {
        const priority = builtInPriority(groupVersion);
        return priority === undefined ? [] : [localApiService(groupVersion, priority, 'onstart')];
      });
      await Promise.all(builtIn.map((service) => writer.ensureBuiltIn(info, service)));
      this.builtInDone = true;
    }
    const custom = this.customGroupVersions();
    await Promise.all(
      custom.map((groupVersion) => writer.ensure(info, localApiService(groupVersion, customPriority, 'true'))),
    );
    const wanted = new Set(custom.map(nameOf));
    const gone = services.list().filter((service) => isManaged(service) && !wanted.has(service.metadata.name));
    for (const { metadata } of gone) await writer.delete(info, '', metadata.name);
    return true;
  }

  /** Of definitions whose resources are served. */
  private customGroupVersions(): GroupVersion[] {
    const definitions = this.parts.cache.resource('apiextensions.k8s.io', 'customresourcedefinitions').range('');
    const all = definitions
      .map(({ object }) => object as CustomResourceDefinition)
      .filter((definition) => conditionIsTrue(definition, 'Established'))
      .flatMap(({ spec }) =>
        spec.versions.filter(({ served }) => served).map(({ name }) => ({ group: spec.group, version: name })),
      );
    return [...new Map(all.map((groupVersion) => [nameOf(groupVersion), groupVersion])).values()];
  }
}

function localApiService(
  groupVersion: GroupVersion,
  priority: ApiServicePriority,
  managed: 'onstart' | 'true',
): SystemObject {
  return {
    metadata: { name: nameOf(groupVersion), labels: { [managedLabel]: managed } } as SystemObject['metadata'],
    spec: { ...groupVersion, groupPriorityMinimum: priority.group, versionPriority: priority.version },
  };
}

function nameOf({ group, version }: GroupVersion): string {
  return `${version}.${group}`;
}

function isManaged({ metadata }: APIService): boolean {
  return metadata.labels?.[managedLabel] === 'true';
}
