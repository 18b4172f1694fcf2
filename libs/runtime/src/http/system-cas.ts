import { readdirSync, readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import tls from 'node:tls';
import { orElse } from '../or-else.ts';
import { decodeText } from '../text/decode-text.ts';

/** Where distributions keep their CAs, as Go knows them. Only the first bundle that exists is read. */
const bundleFiles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/pki/tls/cacert.pem',
  '/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
const certificateFolders = ['/etc/ssl/certs', '/etc/pki/tls/certs'];

const pemCertificate = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * The CAs to trust where a configuration names none, as PEM: the system's, with `SSL_CERT_FILE` and `SSL_CERT_DIR` in place of the usual locations as
 * in Go, and Node's own with `NODE_EXTRA_CA_CERTS`. What cannot be read is skipped.
 */
export function systemCas(environment: NodeJS.ProcessEnv): string[] {
  const { SSL_CERT_FILE: file, SSL_CERT_DIR: folders, NODE_EXTRA_CA_CERTS: extra } = environment;
  const texts = [
    ...tls.rootCertificates,
    ...nativeStore(),
    extra ? contentOf(extra) : '',
    (file ? [file] : bundleFiles).reduce((found, path) => found || contentOf(path), ''),
    ...(folders ? folders.split(delimiter) : certificateFolders).flatMap(filesIn).map(contentOf),
  ];
  // Most of them come three times, with lines of different lengths.
  const certificates = texts.flatMap((text) => text.replace(/\r\n?/g, '\n').match(pemCertificate) ?? []);
  return [...new Map(certificates.map((pem) => [pem.replace(/\s/g, ''), pem])).values()];
}

/** A sentence for each of those variables that names no certificate. */
export function caProblems(environment: NodeJS.ProcessEnv): string[] {
  return ['SSL_CERT_FILE', 'NODE_EXTRA_CA_CERTS'].flatMap((variable) => {
    const path = environment[variable];
    if (!path || contentOf(path).match(pemCertificate)) return [];
    return `${variable} is ignored: ${path} is not a readable file with PEM certificates; openssl x509 -inform DER converts a binary one`;
  });
}

/** macOS' keychains and Windows' certificate store. */
function nativeStore(): readonly string[] {
  return process.platform === 'linux' ? [] : tls.getCACertificates('system');
}

function filesIn(folder: string): string[] {
  return orElse(() => readdirSync(folder).map((name) => join(folder, name)), []);
}

function contentOf(path: string): string {
  return orElse(() => decodeText(readFileSync(path)), '');
}
