/**
 * Each write of an object also puts its `orrery.registry.v1.Cause` here, in the same transaction. Storage keeps that version as long as the
 * object's, so a log that is rebuilt has its causes.
 */
export const causeKey = '/registry-cause';
