import { type ApiObject, resourceType } from '@orrery/api/objects';
import type { StatusCondition } from '@orrery/controller';

export const certManagerGroup = 'cert-manager.io';
/** The name of the Lease that a real cert-manager holds. */
export const certManagerLease = 'cert-manager-controller';

export interface Condition extends StatusCondition {
  readonly reason: string;
  readonly message?: string;
  readonly observedGeneration?: number;
}

export type SubjectList =
  | 'countries'
  | 'provinces'
  | 'localities'
  | 'streetAddresses'
  | 'postalCodes'
  | 'organizations'
  | 'organizationalUnits';

/** The fields that are honoured. All are optional, since the CRD that validates them is the user's. */
export interface CertificateSpec {
  secretName?: string;
  secretTemplate?: { labels?: Record<string, string>; annotations?: Record<string, string> };
  issuerRef?: { name?: string; kind?: string; group?: string };
  commonName?: string;
  subject?: Partial<Record<SubjectList, string[]>> & { serialNumber?: string };
  literalSubject?: string;
  dnsNames?: string[];
  ipAddresses?: string[];
  uris?: string[];
  emailAddresses?: string[];
  isCA?: boolean;
  usages?: string[];
  duration?: string;
  renewBefore?: string;
  renewBeforePercentage?: number;
  privateKey?: { algorithm?: string; size?: number; encoding?: string; rotationPolicy?: string };
}

export interface Certificate extends ApiObject {
  spec?: CertificateSpec;
  status?: { conditions?: Condition[]; notBefore?: string; notAfter?: string; renewalTime?: string; revision?: number };
}

/** Also a ClusterIssuer. */
export interface Issuer extends ApiObject {
  spec?: { selfSigned?: object; ca?: { secretName?: string } };
  status?: { conditions?: Condition[] };
}

export const Certificate = resourceType<Certificate>(certManagerGroup, 'v1', 'certificates');
export const Issuer = resourceType<Issuer>(certManagerGroup, 'v1', 'issuers');
export const ClusterIssuer = resourceType<Issuer>(certManagerGroup, 'v1', 'clusterissuers');
