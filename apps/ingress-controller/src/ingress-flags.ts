import { addressesOfFlags, addressFlags, type OutsideSettings } from '@orrery/service';
import type { IngressConfig } from './ingress-config.ts';

/** The flags beside `--kubeconfig`, each with a word for its value. */
export const flags = addressFlags;

/** Throws an error that names the wrong flag. */
export function configOfFlags({ kubeconfig }: OutsideSettings, given: Partial<typeof flags>): IngressConfig {
  return { kubeconfig, ...addressesOfFlags(given) };
}
