import { readlinkSync } from 'node:fs';
import { type ClusterSpec, type FlagValues, ProcessRecords, specOfFlags, withoutFields } from '@orrery/cluster/basics';
import { flagsIn } from '../options/remembered-flags.ts';
import { type ResolvedOptions, specOf } from '../options/up-options.ts';
import type { ClusterRecord, DockerNote } from './cluster-record.ts';

/** A file in which releases up to 0.5.0 kept a section of the record. */
interface ReleasedFile<Section = unknown> {
  readonly name: string;
  /** From its JSON, as any release has written it. Throws for what none has. Default: the JSON is the section. */
  migrate?(content: never): Section;
  /** For when it is damaged, and the record lacks its section. Default: it counts as absent. */
  readonly cure?: string;
}

type Section = Exclude<keyof ClusterRecord, 'next' | 'creation'>;

const releasedFiles: { readonly [Name in Section]: ReleasedFile<ClusterRecord[Name]> } = {
  unfilled: { name: 'unfinished-import.json', cure: 'write [] into it, and repeat the import' },
  // Release 0.4.0 did not sync it. Without it, `down` only keeps the data and the user's kubeconfig as they are.
  lifetime: { name: 'orrery-start.json' },
  directory: { name: 'orrery.json', cure: 'delete it; the cluster keeps the Kubernetes version of its last start' },
  asked: { name: 'up-flags.json', migrate: flagsIn, cure: 'delete it to use the options of the last start' },
  docker: {
    name: 'docker.json',
    migrate: dockerNoteIn,
    cure: 'restore it, or find the volume with docker volume ls --filter label=orrery.dev/cluster',
  },
  resolved: { name: 'cluster.json', migrate: migratedOptions, cure: 'delete it; the next start writes it again' },
  server: { name: 'servers.json', cure: `copy it from another server, and set "number" to this one's` },
  kind: { name: 'kind.json', cure: 'delete it; kind then no longer lists the cluster' },
};

export const releasedSections = Object.entries(releasedFiles) as [Section, ReleasedFile][];

function dockerNoteIn(note: DockerNote): DockerNote {
  if (note.format !== 1) throw new TypeError('its format is unknown');
  return note;
}

/** Earlier releases grouped some fields. */
interface Groups {
  readonly admission?: { readonly enable: readonly string[]; readonly disable: readonly string[] };
  readonly apiFiles?: FlagValues;
  readonly logs?: FlagValues;
  readonly recorder?: { readonly bytesMax?: number; readonly ageMaxMs?: number };
}

/** Options as any release has stored them. */
export function migratedOptions({
  admission,
  apiFiles,
  logs,
  recorder,
  ...options
}: ResolvedOptions & Groups): ResolvedOptions {
  const { bytesMax, ageMaxMs } = recorder ?? {};
  return {
    ...(specOfFlags({ ...apiFiles, ...logs }) as Partial<ResolvedOptions>),
    ...(admission && { enableAdmissionPlugins: admission.enable, disableAdmissionPlugins: admission.disable }),
    ...(bytesMax !== undefined && { historySize: String(bytesMax) }),
    ...(ageMaxMs !== undefined && { historyAge: `${ageMaxMs}ms` }),
    ...options,
  };
}

/** For resolved options whose flags were not stored: without what `up` chooses by itself, as far as its choice can be told from the user's. */
export function askedSpec(options: ClusterSpec & Pick<ResolvedOptions, 'imported' | 'rootless'>): ClusterSpec {
  const { bus, containers, nodes = 1, rootless, dashboardPort } = options;
  // The only trace of `--port 0`.
  const hasFreePort = options.controllerManagerPort === 0 && options.schedulerPort === 0;
  return withoutFields(specOf({ ...options, ...(hasFreePort && { port: 0 }) }), [
    ...(bus === 'nats' ? (['bus'] as const) : []),
    ...(containers === 'runc' && nodes === 1 && !rootless && bus !== 'memory' ? (['containers'] as const) : []),
    ...(hasFreePort ? (['controllerManagerPort', 'schedulerPort'] as const) : []),
    ...(hasFreePort && dashboardPort === 0 ? (['dashboardPort'] as const) : []),
  ]);
}

/** The working directory of the launcher, from which the options of earlier releases name files. This process's own where that is gone, or there is no /proc. */
export async function launcherFolder(root: string): Promise<string> {
  const records = ProcessRecords.of(root);
  await records.earlierUnits();
  try {
    const folder = readlinkSync(`/proc/${records.processOf('launcher')}/cwd`);
    return folder.endsWith(' (deleted)') ? process.cwd() : folder;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return process.cwd();
  }
}
