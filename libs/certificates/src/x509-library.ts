import 'reflect-metadata';
import type * as X509 from '@peculiar/x509';

/** Three hundred files, which most starts of a cluster do without: `certificate-der.ts` writes the cluster's own certificates. */
export function x509Library(): Promise<typeof X509> {
  return import('@peculiar/x509');
}
