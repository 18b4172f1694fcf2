export * from './certificate-authority.driver.ts';
export type { KeyUsage } from './certificate-der.ts';
export * from './certificate-life.ts';
export type { CertificateTerms } from './certificate-parts.ts';
export type { KeyPair } from './key-pair.ts';
export * from './ordered-certificate.driver.ts';
export { readSigningRequest, type SigningRequest, type SubjectAttribute } from './signing-request.ts';
export * from './stub-request.driver.ts';
export * from './token-signer.ts';
