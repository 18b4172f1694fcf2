/** Such as `controller`. Undefined for an image that is not cert-manager's. */
export function certManagerPartOf(image = ''): string | undefined {
  return /(?:^|\/)cert-manager-(controller|cainjector|webhook|startupapicheck|ctl)(?:[:@]|$)/.exec(image)?.[1];
}
