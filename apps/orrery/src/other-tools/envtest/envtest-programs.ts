import { scriptFormat } from '../wrapper-scripts/script-format.ts';
import { apiServerFlags, etcdFlags } from './upstream-flags.ts';

export interface ProgramFacts {
  /** Node and the script of `orrery`. */
  readonly orrery: readonly string[];
  /** Flags of `orrery envtest` that shape the cluster. */
  readonly choices: readonly string[];
  /** The machine's own, where it has one. */
  readonly kubectl: string | undefined;
}

/** The scripts by their file names. */
export function envtestPrograms(
  { orrery, choices, kubectl }: ProgramFacts,
  platform = process.platform,
): Record<string, string> {
  const { extension, head, server, run, fail } = scriptFormat(platform);
  // envtest reads `--help` before each start; the shell answers it sooner than Node would.
  const serverScript = (args: readonly string[], flags: readonly string[]): string =>
    head('envtest') + server(helpOf(flags), [...orrery, 'version'], [...orrery, ...args, '--']);
  const missing = 'kubectl was not on PATH: install it and run "orrery envtest" again';
  return {
    [`kube-apiserver${extension}`]: serverScript(['as-kube-apiserver', ...choices], apiServerFlags),
    [`etcd${extension}`]: serverScript(['as-etcd'], etcdFlags),
    [`kubectl${extension}`]: head('envtest') + (kubectl === undefined ? fail(missing) : run([kubectl])),
  };
}

function helpOf(flags: readonly string[]): string[] {
  return ['Orrery, for envtest. These flags take effect; others are ignored:', ...flags.map((flag) => `  --${flag}`)];
}
