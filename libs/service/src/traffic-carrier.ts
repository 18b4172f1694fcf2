import type { controlv1 } from '@orrery/proto';

/** A provider that routes, resolves or filters pods' traffic, found as `HealthCheck` is. A restore waits for it before it responds. */
export interface TrafficCarrier {
  /** Resolves when traffic follows the objects of these revisions. */
  catchUpWith(revisions: controlv1.CatchUp): Promise<void>;
}
