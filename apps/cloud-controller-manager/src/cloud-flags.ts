import type { OutsideSettings } from '@orrery/service';
import type { CloudConfig } from './cloud-config.ts';

/** The flags beside `--kubeconfig`, each with a word for its value. */
export const flags = { 'cloud-provider': 'URL', 'load-balancer-cidr': 'CIDR' };

/** Throws an error that names the wrong flag. */
export function configOfFlags({ kubeconfig }: OutsideSettings, given: Partial<typeof flags>): CloudConfig {
  const { 'cloud-provider': url, 'load-balancer-cidr': cidr } = given;
  if (url !== undefined && cidr === undefined) {
    if (!/^https?:\/\//.test(url) || !URL.canParse(url))
      throw new Error(`--cloud-provider is an HTTP or HTTPS URL, not "${url}"`);
    return { kubeconfig, url };
  }
  if (cidr !== undefined && url === undefined) {
    if (!/^(\d{1,3}\.){3}0\/24$/.test(cidr)) throw new Error(`--load-balancer-cidr is an IPv4 /24, not "${cidr}"`);
    return { kubeconfig, cidr };
  }
  throw new Error('exactly one of --cloud-provider and --load-balancer-cidr is required');
}
