import type { KeyObject } from 'node:crypto';
import { deepEqual, type LookupKey, Secret } from '@orrery/api/objects';
import { placeholderAnnotation } from '@orrery/api/simulation';
import { generatePrivateKey, keyKindOf, signOrder } from '@orrery/certificates';
import { formatTime, holdTime, type Milliseconds } from '@orrery/runtime';
import { Certificate, type CertificateSpec, certManagerGroup, type Issuer } from './cert-manager-kinds.ts';
import { ignoredFields, issuerOf, keyKind, orderOf, renewalTime, specProblem } from './certificate-spec.ts';
import { fieldManager, hasOtherManager, type Pass, warnOfIgnored, writeStatus } from './pass.ts';
import {
  certificateNameAnnotation,
  hasMetadata,
  type IssuanceCause,
  issuanceCause,
  issuedFor,
  secretData,
  secretMetadata,
} from './plan-secret.ts';
import { readBundle, readKey } from './secret-contents.ts';
import { type IssuerState, issuerState, onlyOwnIssuers, type SigningCa } from './sync-issuer.ts';

interface Objects {
  readonly certificates: readonly Certificate[];
  /** ClusterIssuers too. */
  readonly issuers: readonly Issuer[];
}

const ready = {
  type: 'Ready',
  status: 'True',
  reason: 'Ready',
  message: 'Certificate is up to date and has not expired',
};

/** Brings the Secret and the status of a Certificate up to date. Resolves with the real time at which it is next due, if it has one. */
export async function syncCertificate(
  pass: Pass,
  certificate: Certificate,
  all: Objects,
): Promise<Milliseconds | undefined> {
  if (hasOtherManager(certificate) || certificate.metadata.deletionTimestamp) return undefined;
  const { spec = {} } = certificate;
  const issuer = await findIssuer(pass, certificate, all);
  if (issuer.is === 'unsupported') {
    pass.warn(certificate, 'SimulatedCertManager', onlyOwnIssuers);
    return certificate.status?.conditions && reportUnready(pass, certificate, 'IncorrectIssuer', onlyOwnIssuers);
  }
  warnOfIgnored(pass, certificate, ignoredFields(spec));
  const secret = await pass.secret(secretKey(certificate));
  const problem = specProblem(spec) ?? secretProblem(certificate, secret, all);
  if (problem !== undefined) {
    pass.warn(certificate, 'BadConfig', problem);
    return reportUnready(pass, certificate, 'BadConfig', problem);
  }
  const cause = issuanceCause(certificate, secret, pass.realNow);
  if (cause && issuer.is === 'ready') return issue(pass, certificate, cause, issuer.ca);
  if (cause && !cause.isUsable)
    return reportUnready(pass, certificate, cause.reason, `${cause.message}: ${issuer.message}`);
  return secret && keep(pass, certificate, secret);
}

async function findIssuer(
  pass: Pass,
  { metadata, spec = {} }: Certificate,
  { issuers }: Objects,
): Promise<IssuerState> {
  const { name, kind, group } = issuerOf(spec);
  if (group !== certManagerGroup || (kind !== 'Issuer' && kind !== 'ClusterIssuer')) return { is: 'unsupported' };
  const namespace = kind === 'Issuer' ? metadata.namespace : '';
  const found = issuers.find((one) => one.metadata.name === name && (one.metadata.namespace ?? '') === namespace);
  return found
    ? issuerState(pass, found)
    : { is: 'unready', reason: 'IssuerNotFound', message: `${kind} "${name}" not found` };
}

function secretProblem(
  certificate: Certificate,
  secret: Secret | undefined,
  { certificates }: Objects,
): string | undefined {
  const holder = secret?.metadata.annotations?.[certificateNameAnnotation];
  const rivals = certificates.filter((other) => other !== certificate && other.metadata.name === holder);
  if (rivals.some((other) => deepEqual(secretKey(other), secretKey(certificate))))
    return `the Certificate "${holder}" has the same spec.secretName`;
  const { spec = {} } = certificate;
  const key = keptKey(spec, secret);
  if (key && !deepEqual(keyKindOf(key), keyKind(spec)))
    return 'the existing key does not match spec.privateKey, whose rotationPolicy is Never';
  return undefined;
}

async function issue(
  pass: Pass,
  certificate: Certificate,
  { isUsable, ...cause }: IssuanceCause,
  ca: SigningCa | undefined,
) {
  const { spec = {}, status } = certificate;
  const conditions = [
    isUsable ? ready : { type: 'Ready', status: 'False', ...cause },
    { type: 'Issuing', status: 'True', ...cause },
  ];
  const issuing = await writeStatus(pass, Certificate, certificate, { conditions });
  const key = secretKey(certificate);
  let existing = await pass.secret(key);
  const data = await holdTime(pass.host.timers, sign(spec, existing, ca, pass.realNow));
  if (pass.signal.aborted) return undefined;
  // A Secret's type cannot change.
  if (existing?.metadata.annotations?.[placeholderAnnotation] !== undefined) {
    await pass.api.delete(Secret, key, { preconditions: { uid: existing.metadata.uid } });
    existing = undefined;
  }
  const metadata = secretMetadata(certificate, (status?.revision ?? 0) + 1, pass.ownsSecrets);
  const secret = await apply(pass, key, { metadata, type: existing?.type ?? 'kubernetes.io/tls', data });
  pass.events.event(certificate, 'Normal', 'Issuing', 'The certificate has been successfully issued');
  return keep(pass, issuing, secret);
}

async function sign(spec: CertificateSpec, secret: Secret | undefined, ca: SigningCa | undefined, now: Milliseconds) {
  const key = keptKey(spec, secret) ?? (await generatePrivateKey(keyKind(spec)));
  const signer = ca && {
    certificate: ca.leaf.toString(),
    key: ca.key.export({ format: 'pem', type: 'pkcs8' }).toString(),
  };
  return secretData(spec, await signOrder(orderOf(spec, now), key, signer), key, ca?.chain);
}

/** For a Secret whose certificate stays. */
async function keep(pass: Pass, certificate: Certificate, secret: Secret): Promise<Milliseconds | undefined> {
  const { revision } = issuedFor(secret);
  const metadata = secretMetadata(certificate, revision, pass.ownsSecrets);
  if (!hasMetadata(secret, metadata, fieldManager)) {
    const data = Object.fromEntries(
      Object.entries(secret.data ?? {}).filter(([key]) => ['tls.crt', 'tls.key', 'ca.crt'].includes(key)),
    );
    const { resourceVersion } = secret.metadata;
    await apply(pass, secretKey(certificate), { metadata: { ...metadata, resourceVersion }, type: secret.type, data });
  }
  const [leaf] = readBundle(secret.data?.['tls.crt']);
  if (leaf === undefined) return undefined;
  const [renewal, end] = [renewalTime(certificate.spec ?? {}, leaf), leaf.validToDate.getTime()];
  await writeStatus(pass, Certificate, certificate, {
    conditions: [ready],
    notBefore: formatTime(leaf.validFromDate.getTime()),
    notAfter: formatTime(end),
    renewalTime: formatTime(renewal),
    revision,
  });
  return renewal > pass.realNow ? renewal : end;
}

async function reportUnready(
  pass: Pass,
  certificate: Certificate,
  reason: string,
  message: string,
): Promise<undefined> {
  await writeStatus(pass, Certificate, certificate, {
    conditions: [{ type: 'Ready', status: 'False', reason, message }],
  });
}

function apply({ api }: Pass, key: LookupKey, body: object): Promise<Secret> {
  return api.patch(Secret, key, { type: 'apply', body, force: true }, { fieldManager });
}

function keptKey({ privateKey }: CertificateSpec, secret: Secret | undefined): KeyObject | undefined {
  return privateKey?.rotationPolicy === 'Never' ? readKey(secret) : undefined;
}

export function secretKey({ metadata, spec }: Certificate): LookupKey {
  return { namespace: metadata.namespace, name: spec?.secretName ?? '' };
}
