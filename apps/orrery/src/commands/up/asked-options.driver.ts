import type { WrittenSpec } from '@orrery/cluster';
import {
  type ClusterSpec,
  displacedFields,
  fieldEntries,
  fieldOfFlag,
  flagsOfSpec,
  flagWords,
  specOfFlags,
  UsageError,
  withoutFields,
} from '@orrery/cluster/basics';
import { listed } from '../../command-line/option-values.ts';
import { localBinaryFlags } from '../../options/local-binary-flags.ts';
import { flagsToRemember, type GivenFlags, inheritedFlags, oneTimeFields } from '../../options/remembered-flags.ts';
import type { UpCall } from '../../options/up-flags.ts';
import type { UpOptions } from '../../options/up-options.ts';
import { quoted } from '../../terminal/quoted.ts';
import { optionsOf } from './up-choices.ts';

/**
 * The options of a command line, on top of those that the cluster remembers, and the flags to remember. Flags override the file of `--config`. A file that is given now replaces
 * the remembered flags of its fields. `carried` takes the place of such a file. `isServer`: the cluster has other servers.
 * Throws `UsageError`.
 */
export async function askedOptions(
  { values, given = {}, terminal }: UpCall,
  remembered: GivenFlags,
  isNamed: boolean,
  carried?: WrittenSpec,
  isServer = false,
): Promise<{ options: UpOptions; flags: GivenFlags }> {
  const reset = values.reset?.flatMap(listed).filter((flag) => !Object.hasOwn(localBinaryFlags, flag)) ?? [];
  const givenFile = carried ?? (await fileOf(given.config));
  const replaced = fieldEntries.flatMap(([field, { flag }]) => (givenFile && field in givenFile.spec ? flag : []));
  const inherited = inheritedFlags(remembered, { ...flagsOfSpec(givenFile?.spec ?? {}), ...given }, [
    ...reset,
    ...replaced,
  ]);
  const words = flagWords(inherited).map(quoted).join(' ');
  if (words) terminal.note(`using the cluster's options ${words}; --reset NAME drops one`);

  // As a flag, so that `--bus memory` does not displace it, now or in a later start.
  const flags = { ...inherited, ...(carried && { containers: carried.spec.containers }), ...given };
  const overrides = specOfFlags(flags);
  if (isServer && remembered.config && !flags.config)
    throw new UsageError(
      `a server of several needs the cluster's specification; edit ${remembered.config}, or give another file with --config`,
    );
  const advice = isServer ? '' : '; --reset config starts the cluster without it';
  const file = givenFile ?? (await fileOf(inherited.config, advice));
  const unused = [...reset.flatMap((flag) => fieldOfFlag(flag) ?? []), ...(givenFile ? [] : oneTimeFields)];
  const written: ClusterSpec = withoutFields(file?.spec ?? {}, unused);
  const spec = { ...specOfFlags(values), ...withoutFields(written, displacedFields(written, overrides)), ...overrides };
  const resolve = () => optionsOf(spec, values.ephemeral, isNamed);
  return {
    options: file ? file.locating(overrides, resolve) : resolve(),
    flags: flagsToRemember(flags, process.cwd()),
  };
}

async function fileOf(path: string | undefined, advice = ''): Promise<WrittenSpec | undefined> {
  if (path === undefined) return undefined;
  const { readSpec } = await import('@orrery/cluster');
  try {
    return readSpec(path);
  } catch (error) {
    if (error instanceof Error) error.message += advice;
    throw error;
  }
}
