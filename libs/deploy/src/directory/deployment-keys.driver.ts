import { apiServerNames, ensureClusterCertificates, kubeconfig } from '@orrery/cluster';
import { FileDisk, invariant } from '@orrery/runtime';
import { brokerHostsOf, type Choices, nodesOf } from '../plan/components.ts';
import { apiServiceIp } from '../plan/configuration.ts';
import type { Secrets } from '../plan/live-files.ts';
import type { State } from './deployment-state.driver.ts';
import { writeFiles } from './write-files.driver.ts';

/** Issues the certificates that are missing or due, and writes the kubeconfig. */
export async function ensureSecrets(folder: string, choices: Choices, state: State): Promise<Secrets> {
  const host = choices.server.hostname.replace(/^\[|\]$/g, '');
  const isReal = choices.containers === 'runc';
  const names = ['apiserver', `apiserver.${choices.namespace}.svc`, host, ...(isReal ? [apiServiceIp] : [])];
  const certificates = await ensureClusterCertificates(new FileDisk(folder), {
    apiserver: [...new Set([...apiServerNames(), ...names])],
    hasMetricsServer: isReal,
    hasWebhookAuthority: Boolean(state.services?.length),
    nodes: Object.fromEntries(nodesOf(choices).map((node) => [node, []])),
    broker: [...brokerHostsOf(choices), '127.0.0.1'],
  });
  const { authority, admin, broker } = certificates;
  invariant(broker, 'a broker with a name has certificates');
  const access = {
    cluster: 'orrery-deployed',
    server: choices.server.origin,
    certificateAuthority: authority.certificate,
  };
  writeFiles(folder, { kubeconfig: kubeconfig({ ...access, user: 'kubernetes-admin', ...admin }) }, 0o600);
  return { ...state, certificates, broker };
}
