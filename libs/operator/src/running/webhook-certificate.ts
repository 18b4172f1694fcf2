import {
  type ApiObject,
  CustomResourceDefinition,
  isConflict,
  isForbidden,
  isNotFound,
  type ResourceType,
  Secret,
} from '@orrery/api/objects';
import { CertificateAuthority, isAuthorityDue, type KeyPair } from '@orrery/certificates';
import { type ApiClient, createByApply, createInformers, type Informers } from '@orrery/client';
import { select } from '@orrery/controller';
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

type SecretData = Secret['data'];

/** The certificate for `serverName` that all instances share: kept in a Secret, and trusted by the API server. */
export class WebhookCertificate {
  /** An emptied or deleted Secret gets it back, so that the CA stays the one that all instances serve. */
  private data: SecretData;

  constructor(
    private readonly operator: Operator,
    private readonly cluster: ClusterConnection,
    private readonly serverName: string,
  ) {}

  /** Makes or renews it where that is due, and publishes its CA. */
  async ensure(): Promise<KeyPair> {
    const { api, host } = this.cluster;
    for (let attempt = 1; ; attempt++) {
      const secret = await api.get(Secret, this.key);
      const known = pairIn(secret?.data, 'ca') ? secret?.data : this.data;
      const { authority, server } = await holdTime(host.timers, renewed(known, this.serverName, host.clock));
      const data = { ...dataOf('ca', authority), ...dataOf('tls', server) };
      if (await this.store(secret, data)) {
        this.data = data;
        await publishAuthority(this.operator, api, btoa(authority.certificate));
        return server;
      }
      if (attempt === attemptsMax)
        throw new OperatorError(`others keep changing the Secret ${this.key.namespace}/${this.key.name}`);
    }
  }

  /** Informers, not yet started, that call `repair` when the Secret or a `caBundle` no longer has the CA, as after `kubectl replace`. */
  watch(repair: () => void): Informers {
    const { operator } = this;
    const informers = createInformers(this.cluster, () => ({
      advice: `${installAdvice}; until then a lost CA is restored once a minute`,
    }));
    const watch = <T extends ApiObject>(
      type: ResourceType<T>,
      name: string,
      bundles: (object: T | undefined) => (string | undefined)[],
      namespace?: string,
    ) =>
      informers.for(select(type, { fieldSelector: `metadata.name=${name}` }), { namespace }).onChange(({ current }) => {
        if (bundles(current).some((bundle) => bundle !== this.data?.['ca.crt'])) repair();
      });
    watch(Secret, this.key.name, (secret) => [secret?.data?.['ca.crt']], operator.namespace);
    for (const { type } of configurationsOf(operator))
      watch(type, operator.name, (one) => one?.webhooks?.map(({ clientConfig }) => clientConfig.caBundle) ?? []);
    for (const name of convertedKinds(operator))
      watch(CustomResourceDefinition, name, (crd) =>
        crd ? [crd.spec.conversion?.webhook?.clientConfig?.caBundle] : [],
      );
    return informers;
  }

  private get key() {
    return { namespace: this.operator.namespace, name: certificateSecretName(this.operator) };
  }

  /** False if another instance was quicker. */
  private async store(secret: Secret | undefined, data: Record<string, string>): Promise<boolean> {
    const { operator, key } = this;
    const { api } = this.cluster;
    try {
      if (secret === undefined)
        return (await createByApply(api, Secret, key, { data }, { fieldManager: operator.name })) !== undefined;
      if (Object.entries(data).some(([name, value]) => secret.data?.[name] !== value))
        await api.update(Secret, { ...secret, data });
      return true;
    } catch (error) {
      if (secret !== undefined && (isConflict(error) || isNotFound(error))) return false;
      if (secret !== undefined || !(isForbidden(error) || isNotFound(error))) throw error;
      throw new OperatorError(`${operator.name} misses its Secret ${key.namespace}/${key.name} (${installAdvice})`);
    }
  }
}

async function renewed(data: SecretData, name: string, clock: Clock): Promise<Record<'authority' | 'server', KeyPair>> {
  const stored = pairIn(data, 'ca');
  const found = stored
    ? CertificateAuthority.load(stored, clock)
    : await CertificateAuthority.create('operator webhooks', clock);
  const authority = isAuthorityDue(found.keyPair, clock.now()) ? await found.renewed() : found;
  const server = await authority.ensure(stored && pairIn(data, 'tls'), { commonName: 'webhooks', names: [name] });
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

function pairIn(data: SecretData, name: string): KeyPair | undefined {
  const [certificate, key] = [data?.[`${name}.crt`], data?.[`${name}.key`]];
  return certificate && key ? { certificate: atob(certificate), key: atob(key) } : undefined;
}

function dataOf(name: string, { certificate, key }: KeyPair): Record<string, string> {
  return { [`${name}.crt`]: btoa(certificate), [`${name}.key`]: btoa(key) };
}
