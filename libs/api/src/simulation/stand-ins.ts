import type { Container, Pod } from '../generated/kinds.ts';
import { scriptValues } from './simulation-annotations.ts';

/** Such as `controller`. Undefined for an image that is not cert-manager's. */
export function certManagerPartOf(image = ''): string | undefined {
  return /(?:^|\/)cert-manager-(controller|cainjector|webhook|startupapicheck|ctl)(?:[:@]|$)/.exec(image)?.[1];
}

/** Whether a controller of Orrery does the work of this image's simulated containers. */
function hasStandIn(image: string | undefined): boolean {
  return certManagerPartOf(image) !== undefined;
}

/** A rule allows the container to be simulated, or a controller does its work. */
export function isAllowedSimulated({ metadata: { annotations = {} } }: Pod, { name, image }: Container): boolean {
  return hasStandIn(image) || scriptValues(name, annotations)('allow-simulated') === 'true';
}
