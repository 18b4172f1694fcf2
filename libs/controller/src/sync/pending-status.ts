import { type ApiObject, deepEqual } from '@orrery/api/objects';
import type { Clock } from '@orrery/runtime';
import { type StatusCondition, withCondition } from '../conditions/conditions.ts';

interface Status {
  readonly conditions?: readonly StatusCondition[];
}

/** Gathers what one run says of its object's status, so that it costs one write at most. */
export class PendingStatus {
  /** What this run has set the condition `Ready` to; Unknown counts as false. */
  isReady: boolean | undefined;
  private status: Status | undefined;

  constructor(
    private readonly object: ApiObject & { readonly status?: Status },
    private readonly clock: Clock,
  ) {
    this.status = object.status;
  }

  set(fields: object): void {
    this.status = { ...this.status, ...fields };
  }

  setCondition(type: string, holds: boolean | undefined, reason: string, message = ''): void {
    if (type === 'Ready') this.isReady = holds === true;
    const status = holds === undefined ? 'Unknown' : holds ? 'True' : 'False';
    const condition = { type, status, reason, message, observedGeneration: this.object.metadata.generation };
    this.set({ conditions: withCondition(this.status?.conditions, condition, this.clock.now()) });
  }

  /** The object with its new status; `undefined` where that is the old one. */
  changed(): (ApiObject & { readonly status: Status }) | undefined {
    // As the server will see it: without fields that are undefined.
    const status = JSON.parse(JSON.stringify(this.status ?? {})) as Status;
    return deepEqual(status, this.object.status ?? {}) ? undefined : { ...this.object, status };
  }
}
