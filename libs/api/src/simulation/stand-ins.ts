/** Such as `controller`. Undefined for an image that is not cert-manager's. */
export function certManagerPartOf(image = ''): string | undefined {
  return /(?:^|\/)cert-manager-(controller|cainjector|webhook|startupapicheck|ctl)(?:[:@]|$)/.exec(image)?.[1];
}

/** Whether a controller of Orrery does the work of this image's simulated containers. */
export function hasStandIn(image: string | undefined): boolean {
  return certManagerPartOf(image) !== undefined;
}
