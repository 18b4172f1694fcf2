import { quoted } from '../terminal/quoted.ts';
import { apiServerFlags, etcdFlags } from './upstream-flags.ts';

export interface ProgramFacts {
  /** Node and the script of `orrery`. */
  readonly orrery: readonly string[];
  /** Flags of `orrery envtest` that shape the cluster. */
  readonly choices: readonly string[];
  /** The machine's own, where it has one. */
  readonly kubectl: string | undefined;
}

/** Begins each script, so that ours can be told from real programs of the same names. */
export const scriptHead = '#!/bin/sh\n# Written by "orrery envtest".\n';

/** The scripts by their names. */
export function envtestPrograms({ orrery, choices, kubectl }: ProgramFacts): Record<string, string> {
  const missing = 'echo \'kubectl was not on PATH: install it and run "orrery envtest" again\' >&2\nexit 127\n';
  return {
    'kube-apiserver': server(orrery, ['as-kube-apiserver', ...choices], apiServerFlags),
    etcd: server(orrery, ['as-etcd'], etcdFlags),
    kubectl: scriptHead + (kubectl === undefined ? missing : `exec ${quoted(kubectl)} "$@"\n`),
  };
}

/** envtest reads `--help` before each start; the shell answers it sooner than Node would. */
function server(orrery: readonly string[], args: readonly string[], flags: readonly string[]): string {
  const help = [
    'Orrery, for envtest. These flags take effect; others are ignored:',
    ...flags.map((flag) => `  --${flag}`),
  ];
  const program = orrery.map(quoted).join(' ');
  return `${scriptHead}case "$1" in
  -h|--help) echo ${quoted(help.join('\n'))}; exit ;;
  --version) exec ${program} version ;;
esac
exec ${program} ${args.map(quoted).join(' ')} -- "$@"
`;
}
