import { randomBytes } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { storeSharedKeys, UsageError } from '@orrery/cluster';
import { absoluteNatsUrl } from '@orrery/cluster/basics';
import { FileDisk } from '@orrery/runtime';
import { ORRERY_VERSION } from '@orrery/service';
import { chartFiles, chartValues } from '../manifests/chart.ts';
import { composeFile } from '../manifests/compose.ts';
import { baseFiles, generatedOverlayOf, overlayFiles, ownOverlay } from '../manifests/kustomizations.ts';
import { yamlOf } from '../manifests/yaml-of.ts';
import { type Command, choicesOf, defaultFlags } from '../plan/choices.ts';
import { type Choices, componentsOf } from '../plan/components.ts';
import { chaosFiles, partsOf } from '../plan/configuration.ts';
import type { Secrets } from '../plan/live-files.ts';
import { identityOf } from '../plan/logins.ts';
import { deployedSpec } from './deployed-spec.driver.ts';
import { ensureSecrets } from './deployment-keys.driver.ts';
import { bundleFileOf, currentState, readState, writeState } from './deployment-state.driver.ts';
import { applyLaterChoices } from './later-choices.driver.ts';
import { readNatsFiles } from './nats-files.driver.ts';
import { writeFiles } from './write-files.driver.ts';

/** Loads the files of `--service`. */
export type ServiceBundler = (files: readonly string[]) => Promise<Choices['services']>;

/**
 * Writes a directory from which a cluster is deployed: its secrets, a Kustomize overlay for each component, a Helm chart, a Compose file and a kubeconfig.
 * A second run keeps the secrets, and the user's own overlays. Throws `UsageError`.
 */
export async function writeDeployment(command: Command, deployedServices: ServiceBundler): Promise<Choices> {
  const { folder } = command;
  const { choices, natsFiles } = await claimFolder(command, deployedServices);
  const state = currentState(folder);
  writeParts(folder, choices, { ...(await ensureSecrets(folder, choices, state)), natsFiles });
  applyLaterChoices(folder, state);
  return choices;
}

async function claimFolder(
  command: Command,
  deployedServices: ServiceBundler,
): Promise<{ choices: Choices } & Pick<Secrets, 'natsFiles'>> {
  const { folder } = command;
  const last = readState(folder);
  if (!last && (await new FileDisk(folder).list('.')).length > 0)
    throw new UsageError(`${folder} is not empty and holds no deployment`);
  if (last && command.backup) throw new UsageError(`${folder} has its own keys: take a new folder for --from`);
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
  if (command.backup && command.backup.hasDeployedNodes !== (choices.containers === 'runc'))
    throw new UsageError(
      'real nodes of a deployment have addresses of their own, so --from takes --containers runc for the backup of such a deployment, and --containers simulated for any other',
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
  // Images of another release, or of a project's earlier state, do not fit the new settings.
  const isOutdated = (name: string) =>
    last?.version !== ORRERY_VERSION ||
    last.services?.find((one) => one.name === name)?.tag !== services.find((one) => one.name === name)?.tag;
  const tags = Object.fromEntries(Object.entries(last?.tags ?? {}).filter(([name]) => !isOutdated(name)));
  await writeState(folder, { ...last, version: ORRERY_VERSION, flags, ...components, passwordKey, services, tags });
  if (command.backup) await storeSharedKeys(new FileDisk(folder), command.backup.certificates);
  return { choices, natsFiles };
}

function writeParts(folder: string, choices: Choices, secrets: Secrets): void {
  const parts = partsOf(choices, secrets);
  // Release 0.5.0 generated the file that is now the user's, and not the other.
  const withoutOwn = parts
    .map(({ component }) => component.name)
    .filter(
      (name) =>
        ![generatedOverlayOf(name), `${name}/kustomization.yaml`].every((file) => existsSync(join(folder, file))),
    );
  writeFiles(folder, Object.fromEntries(withoutOwn.map((name) => [`${name}/kustomization.yaml`, ownOverlay])));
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
    'compose.yaml': yamlOf(composeFile(parts, choices, identityOf(secrets))),
  });
}
