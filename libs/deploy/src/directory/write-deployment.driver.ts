import { randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { apiServerNames, ensureClusterCertificates, kubeconfig, UsageError } from '@orrery/cluster';
import { absoluteNatsUrl } from '@orrery/cluster/basics';
import { FileDisk, invariant } from '@orrery/runtime';
import { chartFiles, chartValues } from '../manifests/chart.ts';
import { composeFile } from '../manifests/compose.ts';
import { baseFiles, overlayFiles } from '../manifests/kustomizations.ts';
import { yamlOf } from '../manifests/yaml-of.ts';
import { type Command, choicesOf, defaultFlags } from '../plan/choices.ts';
import { brokerHostsOf, type Choices, componentsOf, nodesOf } from '../plan/components.ts';
import { apiServiceIp, chaosFiles, partsOf, type Secrets } from '../plan/configuration.ts';
import { deployedSpec } from './deployed-spec.driver.ts';
import { bundleFileOf, readState, writeState } from './deployment-state.driver.ts';
import { readNatsFiles } from './nats-files.driver.ts';
import { recordStorageReplicas } from './storage-replicas.driver.ts';
import { writeFiles } from './write-files.driver.ts';

/** Loads the files of `--service`. */
export type ServiceBundler = (files: readonly string[]) => Promise<Choices['services']>;

/**
 * Writes a directory from which a cluster is deployed: its secrets, a Kustomize overlay for each component, a Helm chart, a Compose file and a kubeconfig.
 * A second run keeps the secrets. Throws `UsageError`.
 */
export async function writeDeployment(command: Command, deployedServices: ServiceBundler): Promise<Choices> {
  const { folder } = command;
  const { choices, ...secrets } = await claimFolder(command, deployedServices);
  writeParts(folder, choices, { ...secrets, ...(await certificatesIn(folder, choices)) });
  const state = readState(folder);
  if (state?.storageReplicas) await recordStorageReplicas(folder, state, state.storageReplicas);
  return choices;
}

async function claimFolder(
  command: Command,
  deployedServices: ServiceBundler,
): Promise<{ choices: Choices } & Pick<Secrets, 'passwordKey' | 'natsFiles'>> {
  const { folder } = command;
  const last = readState(folder);
  if (!last && (await new FileDisk(folder).list('.')).length > 0)
    throw new UsageError(`${folder} is not empty and holds no deployment`);
  const { flags: asked, serviceFiles, ...components } = deployedSpec(command, last);
  const flags = { ...asked };
  flags['nats-url'] &&= absoluteNatsUrl(flags['nats-url'], '.');
  const choices = choicesOf(flags, await deployedServices(serviceFiles), components);
  if (last && last.flags.topology !== flags.topology)
    throw new UsageError(
      `${folder} has the topology ${last.flags.topology}, and storage keeps its members: take a new folder`,
    );
  const lastContainers = last && (last.flags.containers ?? defaultFlags.containers);
  if (lastContainers && lastContainers !== flags.containers)
    throw new UsageError(
      `${folder} has --containers ${lastContainers}, and a cluster keeps its addresses: take a new folder`,
    );
  if (last && !last.flags['nats-url'] !== !choices.nats)
    throw new UsageError(
      `${folder} was written ${choices.nats ? 'without' : 'with'} --nats-url, and its events would stay behind: take a new folder`,
    );
  const natsFiles = choices.nats && readNatsFiles(choices.nats);
  const passwordKey = last?.passwordKey ?? randomBytes(32).toString('hex');
  mkdirSync(folder, { recursive: true });
  chmodSync(folder, 0o700);
  const services = choices.services.map(({ definition: { name, file }, component: { tag }, bundle }) => ({
    name,
    file,
    tag,
    ...(!bundle && { isUnbundled: true }),
  }));
  await writeState(folder, { ...last, flags, ...components, passwordKey, services });
  return { choices, passwordKey, natsFiles };
}

async function certificatesIn(folder: string, choices: Choices): Promise<Omit<Secrets, 'passwordKey'>> {
  const host = choices.server.hostname.replace(/^\[|\]$/g, '');
  const isReal = choices.containers === 'runc';
  const names = ['apiserver', `apiserver.${choices.namespace}.svc`, host, ...(isReal ? [apiServiceIp] : [])];
  const certificates = await ensureClusterCertificates(new FileDisk(folder), {
    apiserver: [...new Set([...apiServerNames(), ...names])],
    hasMetricsServer: isReal,
    nodes: Object.fromEntries(nodesOf(choices).map((node) => [node, []])),
    broker: [...brokerHostsOf(choices), '127.0.0.1'],
  });
  invariant(certificates.broker, 'a broker with a name has certificates');
  return { certificates, broker: certificates.broker };
}

function writeParts(folder: string, choices: Choices, secrets: Secrets): void {
  const { authority, admin } = secrets.certificates;
  const parts = partsOf(choices, secrets);
  // A copy, so that the folder works without the checkout.
  writeFiles(join(folder, 'bases'), baseFiles(componentsOf(choices)));
  writeFiles(join(folder, 'chart'), chartFiles(componentsOf(choices)));
  writeFiles(folder, {
    '.gitignore': '*\n',
    ...overlayFiles(parts, choices),
    ...Object.fromEntries(
      choices.services.flatMap(({ definition, bundle }) => (bundle ? [[bundleFileOf(definition.name), bundle]] : [])),
    ),
    ...chaosFiles(resolve(folder), choices, secrets),
    'values.yaml': yamlOf(chartValues(parts, choices)),
    'compose.yaml': yamlOf(composeFile(parts, choices)),
  });
  const access = {
    cluster: 'orrery-deployed',
    server: choices.server.origin,
    certificateAuthority: authority.certificate,
  };
  writeFileSync(join(folder, 'kubeconfig'), kubeconfig({ ...access, user: 'kubernetes-admin', ...admin }), {
    mode: 0o600,
  });
}
