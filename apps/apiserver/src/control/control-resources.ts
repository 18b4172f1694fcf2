import type { ResourceInfo } from '@orrery/api';
import { type ControlResource, controlDefinition, controlKinds } from '@orrery/api/simulation';
import { definedResources } from '@orrery/custom-resource';

let rows: readonly ResourceInfo[] | undefined;

/** The control API's rows of the resource table. */
export function controlResources(): readonly ResourceInfo[] {
  rows ??= (Object.keys(controlKinds) as ControlResource[]).flatMap((resource) =>
    definedResources(controlDefinition(resource)).map((row) => ({ ...row, verbs: controlKinds[resource].verbs })),
  );
  return rows;
}
