import { type ClusterSpec, type FlagValues, specOfFlags } from '@orrery/cluster/basics';
import type { UpOptions } from '../options/up-options.ts';

/** The content of `cluster.json`, and the options of a backup. */
export interface StoredOptions extends UpOptions {
  /** With the contents that its files had at the start, apart from secret and reloaded ones. Earlier releases stored none. */
  readonly spec?: ClusterSpec;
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
}: StoredOptions & Groups): StoredOptions {
  const { bytesMax, ageMaxMs } = recorder ?? {};
  return {
    ...(specOfFlags({ ...apiFiles, ...logs }) as Partial<UpOptions>),
    ...(admission && { enableAdmissionPlugins: admission.enable, disableAdmissionPlugins: admission.disable }),
    ...(bytesMax !== undefined && { historySize: String(bytesMax) }),
    ...(ageMaxMs !== undefined && { historyAge: `${ageMaxMs}ms` }),
    ...options,
  };
}
