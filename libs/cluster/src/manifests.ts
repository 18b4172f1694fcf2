/** @deprecated Import from `@orrery/manifests`. */
export * from '@orrery/manifests';
