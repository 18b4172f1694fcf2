import { CustomResourceDefinition, isConflict, Secret } from '@orrery/api/objects';
import { CertificateAuthority, isAuthorityDue, type KeyPair } from '@orrery/certificates';
import type { ApiClient } from '@orrery/client';
import { type Clock, holdTime } from '@orrery/runtime';
import {
  certificateSecretName,
  configurationsOf,
  convertedKinds,
  webhookName,
} from '../manifests/webhook-manifests.ts';
import type { Operator } from '../operator/operator.ts';
import type { ClusterConnection } from './leading-controllers.ts';
import { installAdvice, OperatorError } from './operator-error.ts';

/** Instances that start together compete for the Secret; the losers take the winner's certificate. */
const attemptsMax = 5;

/** The certificate for `serverName` that all instances share: made or renewed where it is due, kept in a Secret, and trusted by the API server. */
export async function ensureWebhookCertificate(
  operator: Operator,
  { api, host }: ClusterConnection,
  serverName: string,
): Promise<KeyPair> {
  const key = { namespace: operator.namespace, name: certificateSecretName(operator) };
  for (let attempt = 1; ; attempt++) {
    const secret = await api.get(Secret, key);
    if (secret === undefined)
      throw new OperatorError(`${operator.name} misses its Secret ${key.namespace}/${key.name} (${installAdvice})`);
    const { authority, server } = await holdTime(host.timers, renewed(secret, serverName, host.clock));
    const data = { ...dataOf('ca', authority), ...dataOf('tls', server) };
    try {
      if (Object.entries(data).some(([name, value]) => secret.data?.[name] !== value))
        await api.update(Secret, { ...secret, data });
    } catch (error) {
      if (isConflict(error) && attempt < attemptsMax) continue;
      throw error;
    }
    await publishAuthority(operator, api, btoa(authority.certificate));
    return server;
  }
}

async function renewed(secret: Secret, name: string, clock: Clock): Promise<Record<'authority' | 'server', KeyPair>> {
  const stored = pairIn(secret, 'ca');
  const found = stored
    ? CertificateAuthority.load(stored, clock)
    : await CertificateAuthority.create('operator webhooks', clock);
  const authority = isAuthorityDue(found.keyPair, clock.now()) ? await found.renewed() : found;
  const server = await authority.ensure(stored && pairIn(secret, 'tls'), { commonName: 'webhooks', names: [name] });
  return { authority: authority.keyPair, server };
}

async function publishAuthority(operator: Operator, api: ApiClient, caBundle: string): Promise<void> {
  const clientConfig = { caBundle };
  for (const { type, hooks } of configurationsOf(operator)) {
    const webhooks = hooks.map((hook) => ({ name: webhookName(operator, hook), clientConfig }));
    await api.patch(type, { namespace: '', name: operator.name }, { type: 'strategic', body: { webhooks } });
  }
  for (const name of convertedKinds(operator)) {
    const body = { spec: { conversion: { webhook: { clientConfig } } } };
    await api.patch(CustomResourceDefinition, { namespace: '', name }, { type: 'merge', body });
  }
}

function pairIn({ data }: Secret, name: string): KeyPair | undefined {
  const [certificate, key] = [data?.[`${name}.crt`], data?.[`${name}.key`]];
  return certificate && key ? { certificate: atob(certificate), key: atob(key) } : undefined;
}

function dataOf(name: string, { certificate, key }: KeyPair): Record<string, string> {
  return { [`${name}.crt`]: btoa(certificate), [`${name}.key`]: btoa(key) };
}
