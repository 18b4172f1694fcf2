import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import {
  fieldOfFlag,
  fieldsKeptBy,
  listed,
  mapFields,
  readSpec,
  type SpecField,
  specOfFlags,
  UsageError,
} from '@orrery/cluster';
import { type Command, defaultFlags, deployedService, projectFilesOf, writeDeployment } from '@orrery/deploy';
import type { Call } from '../../command-line/command.ts';
import { importUserServices } from '../../launcher/user-services/import-user-services.driver.ts';
import { specOf } from '../../options/up-options.ts';
import { files as backupFiles, readBackup } from '../backup/backup-folder.driver.ts';
import { componentFlags, type deploymentFlags } from './deployment-flags.ts';

/** `orrery deployment write`. */
export async function write({ operands: [folder = ''], given = {}, values, terminal }: Call<typeof deploymentFlags>) {
  const among = (known: object) => Object.fromEntries(Object.entries(given).filter(([name]) => name in known));
  const reset = listed(values.reset ?? '');
  const { spec: backedUp, backup } = values.from === undefined ? {} : fromBackup(values.from);
  if (backup && values.config !== undefined) throw new UsageError('--from and --config exclude each other');
  const command = {
    folder,
    flags: among(defaultFlags),
    serviceFiles: values.service?.map((file) => resolve(file)) ?? (reset.includes('service') ? [] : undefined),
    config: values.config === undefined ? undefined : readSpec(values.config),
    spec: { ...backedUp, ...specOfFlags(among(componentFlags)) },
    backup,
    reset: reset.filter((flag) => flag !== 'service').map(componentField),
    warn: (warning: string) => terminal.warn(warning),
  };
  await writeDeployment(command, async (files) =>
    (await importUserServices(files).catch((cause: unknown) => suggestBundling(cause, files))).map((one) =>
      deployedService(one, projectFilesOf(one.file, files).digest),
    ),
  );
  terminal.result({ directory: folder }, `written to ${folder}, with the cluster's keys`);
}

/** Of the backup's specification, what a deployment can have. Its NATS account stays the original's. */
function fromBackup(folder: string): Pick<Command, 'spec' | 'backup'> {
  const { options, keys, hasDeployedNodes = false } = readBackup(folder);
  const { kubernetesVersion, addOns = false } = options;
  const kept = fieldsKeptBy('deployment').filter((field) => !['natsUrl', 'bus', 'controlApi'].includes(field));
  const encryptionProviderConfig = keys.has(backupFiles.encryption) ? join(folder, backupFiles.encryption) : undefined;
  const saved = { ...(options.spec ?? specOf(options)), kubernetesVersion, encryptionProviderConfig };
  return {
    spec: {
      ...mapFields(saved, (value, _, field) => (kept.includes(field) ? value : undefined)),
      containers: hasDeployedNodes ? 'runc' : 'simulated',
    },
    backup: { certificates: JSON.parse(String(keys.get(backupFiles.keys))), addOns, hasDeployedNodes },
  };
}

function componentField(flag: string): SpecField {
  const field = Object.hasOwn(componentFlags, flag) ? fieldOfFlag(flag) : undefined;
  if (field !== undefined) return field;
  throw new UsageError(`--reset takes service, or flags of the components such as kubelet-config; not "${flag}"`);
}

/** This command takes only files that Node can run as they are. */
function suggestBundling(cause: unknown, files: readonly string[]): never {
  const hasSources = files.every((file) => existsSync(file)) && files.some((file) => /\.[cm]?tsx?$/.test(file));
  if (!(cause instanceof UsageError && hasSources)) throw cause;
  const advice = 'to deploy sources without building them, use npm run deployment in a checkout of Orrery';
  throw new UsageError(`${cause.message}\n${advice}`, { cause });
}
