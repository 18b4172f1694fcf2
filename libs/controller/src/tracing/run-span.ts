import type { ObjectKey } from '@orrery/api/objects';
import type { WriteCause } from '@orrery/client';
import type { RecordedSpan, SpanRecorder } from '@orrery/runtime';

/** The span of a run, below the write that triggered it. A run that sends no request leaves none. */
export function startRunSpan(spans: SpanRecorder, key: ObjectKey, cause: WriteCause): RecordedSpan | undefined {
  return spans.start({ triggers: cause.triggers, mayBeRoot: true }, () => ({
    name: `reconcile ${cause.controller}`,
    dropIfIdle: true,
    attributes: {
      'k8s.namespace.name': key.namespace || undefined,
      'orrery.object.name': key.name,
      'orrery.controller': cause.controller,
      'orrery.reconcile.id': cause.reconcileId,
      'orrery.cause.delayed_by': cause.delayedBy,
    },
  }));
}
