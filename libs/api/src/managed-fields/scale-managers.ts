import type { ManagedFieldsEntry } from '../generated/kinds.ts';
import { apiVersionOf, parseApiVersion } from '../resource/group-version.ts';
import type { ResourceInfo } from '../resource/resource-table.ts';
import { FieldSet } from './field-set.ts';
import { type Manager, type Managers, managerKey, readManagers, writeManagers } from './managers.ts';
import { type FieldPath, fieldPath } from './path-element.ts';

const specReplicas = fieldPath('spec', 'replicas');

/** Carries the ownership of the replicas between a workload and its Scale. */
export class ScaleManagers {
  private readonly managers: Managers;

  constructor(
    private readonly info: ResourceInfo,
    workloadEntries: readonly ManagedFieldsEntry[] | undefined,
  ) {
    this.managers = readManagers(workloadEntries);
  }

  ofScale(): ManagedFieldsEntry[] | undefined {
    const owners = [...this.managers.values()].filter((manager) => this.ownsReplicas(manager)).map(inScale);
    return writeManagers(new Map(owners.map((owner) => [managerKey(owner), owner])));
  }

  /** After a write of the Scale. A new owner has no time, as upstream. */
  ofWorkload(scaleEntries: readonly ManagedFieldsEntry[] | undefined): ManagedFieldsEntry[] | undefined {
    const owners = readManagers(scaleEntries);
    const result = new Map(this.managers);
    for (const [key, manager] of this.managers) {
      if (!this.ownsReplicas(manager)) continue;
      const fields = manager.fields.difference(FieldSet.of(this.pathIn(manager.apiVersion)));
      // An updater's key has the version, so upstream does not find it again, and gives it a second entry.
      if (owners.delete(key)) continue;
      if (fields.isEmpty) result.delete(key);
      else result.set(key, { ...manager, fields });
    }
    const apiVersion = apiVersionOf(this.info);
    for (const [key, owner] of owners) {
      const added = { ...owner, apiVersion, time: undefined, fields: FieldSet.of(this.pathIn(apiVersion)) };
      if (owner.fields.has(specReplicas)) result.set(key, added);
    }
    return writeManagers(result);
  }

  private ownsReplicas({ fields, apiVersion }: Manager): boolean {
    return fields.has(this.pathIn(apiVersion));
  }

  private pathIn(apiVersion: string): FieldPath {
    const scale = this.info.custom?.inVersion(parseApiVersion(apiVersion)?.version ?? '')?.scale;
    return scale ? fieldPath(...scale.specReplicasPath.slice(1).split('.')) : specReplicas;
  }
}

function inScale(manager: Manager): Manager {
  return { ...manager, apiVersion: 'autoscaling/v1', fields: FieldSet.of(specReplicas) };
}
