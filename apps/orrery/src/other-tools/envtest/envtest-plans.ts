import type { ApiServerConfig } from '@orrery/apiserver';
import type { ServicePlan } from '@orrery/cluster';
import { UsageError } from '@orrery/cluster/basics';
import type { KeyPair } from '@orrery/service';
import type { ApiServerFlags } from './upstream-flags.ts';

/** The contents of the files that the flags name, as PEM. */
export interface Credentials {
  readonly serving: KeyPair | undefined;
  readonly clientAuthority: string | undefined;
  readonly signingKey: string | undefined;
  readonly verificationKeys: readonly string[];
}

/** The plans of a cluster, with the keys and addresses that envtest has chosen. */
export function envtestPlans(
  plans: readonly ServicePlan[],
  flags: ApiServerFlags,
  credentials: Credentials,
  podPort: number | undefined,
  localEtcd: ApiServerConfig['localEtcd'],
): ServicePlan[] {
  // No elections: after a restart on the same etcd they would wait for the former leases.
  return plans.map((plan): ServicePlan => {
    switch (plan.service) {
      case 'apiserver': {
        const settings = apiServerSettings(plan.settings, flags, credentials, podPort);
        return { ...plan, settings: { ...settings, ...(localEtcd && { localEtcd }) } };
      }
      case 'controller-manager': {
        const serviceAccountKey = credentials.signingKey ?? plan.settings.serviceAccountKey;
        // Suites wait for their namespaces to go, often with Gomega's default timeout of one second.
        const settings = { ...plan.settings, leaderElect: false, serviceAccountKey, namespaceDeletionGracePeriodMs: 0 };
        return { ...plan, settings };
      }
      case 'scheduler':
        return { ...plan, settings: { ...plan.settings, leaderElect: false } };
      default:
        return plan;
    }
  });
}

function apiServerSettings(
  planned: ApiServerConfig,
  flags: ApiServerFlags,
  credentials: Credentials,
  podPort: number | undefined,
): ApiServerConfig {
  const { https, serviceAccount } = planned;
  const { serving, clientAuthority = '', signingKey = serviceAccount.privateKey, verificationKeys } = credentials;
  const [issuer = serviceAccount.issuer, ...formerIssuers] = flags.all('service-account-issuer');
  const apiAudiences = flags.list('api-audiences');
  return {
    ...planned,
    https: https && {
      ...https,
      ...serving,
      ...(podPort && { podListener: { port: podPort, certificate: https.certificate, key: https.key } }),
      bindAddress: flags.text('bind-address') ?? https.bindAddress,
      // Ours stays: it signs the certificate requests that a test approves.
      clientCertificateAuthority: `${https.clientCertificateAuthority}\n${clientAuthority}`,
    },
    serviceAccount: { issuer, privateKey: signingKey },
    authentication: {
      ...planned.authentication,
      serviceAccounts: { issuers: [issuer, ...formerIssuers], keys: [signingKey, ...verificationKeys] },
      anonymous: flags.isOn('anonymous-auth'),
      bootstrapTokens: flags.isOn('enable-bootstrap-token-auth'),
      ...(apiAudiences.length > 0 && { apiAudiences }),
    },
    serviceCidr: flags.text('service-cluster-ip-range') ?? planned.serviceCidr,
    nodePortRange: portRange(flags.text('service-node-port-range')) ?? planned.nodePortRange,
  };
}

function portRange(text: string | undefined): ApiServerConfig['nodePortRange'] | undefined {
  if (text === undefined) return undefined;
  const [, from = 0, to = 0] = /^(\d+)-(\d+)$/.exec(text)?.map(Number) ?? [];
  if (from >= 1 && from <= to && to <= 65_535) return { from, to };
  throw new UsageError(`--service-node-port-range must be like 30000-32767, not "${text}"`);
}
