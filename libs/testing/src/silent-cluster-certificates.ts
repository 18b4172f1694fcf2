import { createSigningKey } from '@orrery/certificates';
import type { ClusterCertificates } from '@orrery/cluster';

/**
 * One authority for all tests: objects show it, and controllers sign requests with it. Its key is known to everybody, but nobody listens who would trust it.
 */
const authority = {
  certificate: `-----BEGIN CERTIFICATE-----
MIIBajCCARCgAwIBAgIQEemUs/EWQeESSMxrzcngeDAKBggqhkjOPQQDAjAVMRMw
EQYDVQQDEwprdWJlcm5ldGVzMB4XDTI1MTIzMTAwMDAwMFoXDTM1MTIzMDAwMDAw
MFowFTETMBEGA1UEAxMKa3ViZXJuZXRlczBZMBMGByqGSM49AgEGCCqGSM49AwEH
A0IABFQYI7x2Z/kNIKFmPOnSBZRGj5UDvF9gy2RwC7aDH7+eAOAv0Dr6ad9OvZMa
YrViyNWoo7WTf531nocacVzYSMCjQjBAMA8GA1UdEwEB/wQFMAMBAf8wDgYDVR0P
AQH/BAQDAgKEMB0GA1UdDgQWBBRjyCRzrSynsxzVg46xITt5VEqBRzAKBggqhkjO
PQQDAgNIADBFAiEAhfgWUOyIVPKUuTMHTC3UVVsHIh9iiGV6RJXNTqo8A5ACIAxY
h4ntY/7mSiOB9UaYVGS3K/MqVHmekxM/3DSHqWIW
-----END CERTIFICATE-----
`,
  key: `-----BEGIN PRIVATE KEY-----
MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg11n4aycYowoyoGB9
AwsmkfhQW8gfRblBWCc+BFLfPVGhRANCAARUGCO8dmf5DSChZjzp0gWURo+VA7xf
YMtkcAu2gx+/ngDgL9A6+mnfTr2TGmK1YsjVqKO1k3+d9Z6HGnFc2EjA
-----END PRIVATE KEY-----
`,
};

/**
 * What a cluster has instead of certificates where none of its services listens: nobody could check them, and making them takes longer than the rest of
 * the start. Only tokens are signed, with a key that each process makes.
 */
export async function silentClusterCertificates(): Promise<ClusterCertificates> {
  serviceAccountKey ??= createSigningKey();
  const none = { certificate: authority.certificate, key: '' };
  return {
    authority,
    apiserver: none,
    apiserverToKubelet: none,
    frontProxyAuthority: none,
    frontProxy: none,
    admin: none,
    kubelets: {},
    serviceAccountKey: await serviceAccountKey,
  };
}

let serviceAccountKey: Promise<string> | undefined;
