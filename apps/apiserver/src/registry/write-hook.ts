import type { ApiObject, ResourceInfo } from '@orrery/api';
import { awaited, type Task, type Work } from '@orrery/runtime';

export type Undo = () => Promise<void>;

/** What must happen around the writes of one kind beyond its own object: a Service takes addresses. */
export interface WriteHook {
  /** Before validation of a new object, which it may change. Gives what takes the effects back when the write fails. */
  beforeCreate?(info: ResourceInfo, object: ApiObject, dryRun: boolean): Work<readonly Undo[]>;
  beforeUpdate(info: ResourceInfo, object: ApiObject, old: ApiObject, dryRun: boolean): Work<readonly Undo[]>;
  afterUpdate?(info: ResourceInfo, object: ApiObject, old: ApiObject): Work<void>;
  afterDelete?(info: ResourceInfo, object: ApiObject): Work<void>;
}

/** Undoes the steps, the last one first, and forgets them. */
export function* takeBack(undo: Undo[]): Task<void> {
  for (const step of undo.splice(0).reverse()) yield* awaited(step());
}
