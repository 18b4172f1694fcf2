import { deepEqual, type Pod } from '@orrery/api/objects';
import { isOwnCondition } from '../pod-lifecycle/pod-conditions.ts';
import { othersFields } from './status-writer.ts';

/** False if two versions of a pod differ only in what its kubelet reports: the event of its own status write needs no sync. */
export function hasNews(before: Pod, after: Pod): boolean {
  return before === after || !deepEqual(inputsOf(before), inputsOf(after));
}

function inputsOf({ metadata, spec, status }: Pod): unknown[] {
  return [
    { ...metadata, resourceVersion: undefined, managedFields: undefined },
    spec,
    (status.conditions ?? []).filter((condition) => !isOwnCondition(condition)),
    othersFields.map((field) => status[field]),
  ];
}
