import { readFileSync } from 'node:fs';
import { readKubeconfigFile } from '@orrery/client';
import { decodeText } from '@orrery/runtime';
import type { OutsideSettings } from '@orrery/service';
import type { ControllerManagerConfig } from './controller-manager-config.ts';

/** Those of kube-controller-manager that have a meaning here. */
export const flags = {
  controllers: 'LIST',
  'cluster-cidr': 'CIDR',
  'terminated-pod-gc-threshold': 'N',
  'root-ca-file': 'FILE',
  'service-account-private-key-file': 'FILE',
  'cluster-signing-cert-file': 'FILE',
  'cluster-signing-key-file': 'FILE',
};

export function configOfFlags(common: OutsideSettings, given: Partial<typeof flags>): ControllerManagerConfig {
  const read = (path: string | undefined) => (path ? decodeText(readFileSync(path)) : undefined);
  const access = readKubeconfigFile(common.kubeconfig);
  const certificateAuthority = read(given['root-ca-file']) ?? access.certificateAuthority;
  if (certificateAuthority === undefined)
    throw new Error('the kubeconfig has no certificate authority; add --root-ca-file');
  const [certificate, key] = [read(given['cluster-signing-cert-file']), read(given['cluster-signing-key-file'])];
  if (!certificate !== !key) throw new Error('--cluster-signing-cert-file and --cluster-signing-key-file go together');
  const { controllers = '*', 'cluster-cidr': clusterCidr = '', 'terminated-pod-gc-threshold': threshold } = given;
  if (threshold !== undefined && !/^-?\d+$/.test(threshold))
    throw new Error(`--terminated-pod-gc-threshold is a whole number, not "${threshold}"`);
  return {
    ...common,
    // Without a range, nodes get their pod addresses from somebody else.
    controllers: [...controllers.split(','), ...(clusterCidr ? [] : ['-node-ipam-controller'])],
    clusterCidr,
    ...(threshold !== undefined && { terminatedPodGcThreshold: Number(threshold) }),
    certificateAuthority,
    serviceAccountKey: read(given['service-account-private-key-file']),
    ...(certificate && key && { clusterSigning: { certificate, key } }),
  };
}
