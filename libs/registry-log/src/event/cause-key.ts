/**
 * Each write of an object also puts its `orrery.registry.v1.Cause` here, in the same transaction. Storage keeps that version as long as the
 * object's, so a log that is rebuilt has its causes.
 */
export const causeKey = '/registry-cause';

/** For one of several objects in a transaction, which cannot put a key twice. It begins with `causeKey`. */
export const batchedCauseKey = (index: number): string => `${causeKey}/${index}`;
