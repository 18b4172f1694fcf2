import { DeviceClass, deviceClassResourcePrefix } from '@orrery/api/objects';
import type { Informers } from '@orrery/client';
import { sharedByProfiles } from '../framework/shared-state.ts';

/** The name of the DeviceClass that serves an extended resource on nodes that have none of it allocatable. */
export type ClassOfResource = (resource: string) => string | undefined;

/** Where several classes name one resource, the newest serves it; among equally old ones, the first by name. */
export function classesByResource(classes: readonly DeviceClass[]): Map<string, string> {
  const winnerLast = classes.toSorted(({ metadata: a }, { metadata: b }) => {
    if (a.creationTimestamp === b.creationTimestamp) return a.name < b.name ? 1 : -1;
    return a.creationTimestamp < b.creationTimestamp ? -1 : 1;
  });
  const byResource = new Map<string, string>();
  for (const { metadata, spec } of winnerLast) {
    byResource.set(`${deviceClassResourcePrefix}${metadata.name}`, metadata.name);
    if (spec.extendedResourceName) byResource.set(spec.extendedResourceName, metadata.name);
  }
  return byResource;
}

export const extendedResourceClasses = sharedByProfiles((informers: Informers): ClassOfResource => {
  const classes = informers.for(DeviceClass);
  let byResource: Map<string, string> | undefined;
  classes.onChange(() => {
    byResource = undefined;
  });
  return (resource) => {
    byResource ??= classesByResource(classes.lister.list());
    return byResource.get(resource);
  };
});
