/** @deprecated Import from `@orrery/monitoring`. */
export * from '@orrery/monitoring';
