import { readFileSync } from 'node:fs';
import { decodeText } from '@orrery/runtime';
import { addressesOfFlags, addressFlags, type OutsideSettings, requiredFlag } from '@orrery/service';
import type { MetricsServerConfig } from './metrics-server-config.ts';

/** The flags beside `--kubeconfig`, each with a word for its value. Those of files have upstream's names. */
export const flags = {
  ...addressFlags,
  'kubelet-client-certificate': 'FILE',
  'kubelet-client-key': 'FILE',
  'kubelet-certificate-authority': 'FILE',
  'requestheader-client-ca-file': 'FILE',
};

/** Throws an error that names the wrong flag or file. */
export function configOfFlags({ kubeconfig }: OutsideSettings, given: Partial<typeof flags>): MetricsServerConfig {
  const read = (flag: keyof typeof flags) => decodeText(readFileSync(requiredFlag(given, flag)));
  const { advertiseAddress, bindAddress } = addressesOfFlags(given);
  return {
    kubeconfig,
    address: advertiseAddress,
    bindAddress,
    keyPair: { certificate: read('kubelet-client-certificate'), key: read('kubelet-client-key') },
    kubeletAuthority: read('kubelet-certificate-authority'),
    frontProxyAuthority: read('requestheader-client-ca-file'),
  };
}
