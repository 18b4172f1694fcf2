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

/** How the scripts are written on one kind of system. */
interface ScriptFormat {
  readonly extension: string;
  readonly head: string;
  /** Prints `help` for `--help`, runs `version` for `--version`, else `command` with all arguments. */
  server(help: readonly string[], version: readonly string[], command: readonly string[]): string;
  /** Runs the command with all arguments. */
  run(command: readonly string[]): string;
  fail(message: string): string;
}

const shellScripts: ScriptFormat = {
  extension: '',
  head: '#!/bin/sh\n# Written by "orrery envtest".\n',
  server: (help, version, command) => `case "$1" in
  -h|--help) echo ${quoted(help.join('\n'))}; exit ;;
  --version) exec ${version.map(quoted).join(' ')} ;;
esac
${shellScripts.run(command)}`,
  run: (command) => `exec ${command.map(quoted).join(' ')} "$@"\n`,
  fail: (message) => `echo ${quoted(message)} >&2\nexit 127\n`,
};

/**
 * Go's `exec.Command` tries the extensions of `PATHEXT`, so it finds `etcd.cmd` where envtest asks for `etcd`. When that cmd.exe is killed, the
 * server exits because its parent has. Code page 65001 makes cmd.exe read the paths as UTF-8.
 */
const batchFiles: ScriptFormat = {
  extension: '.cmd',
  head: '@echo off\r\nrem Written by "orrery envtest".\r\nchcp 65001 >nul\r\n',
  server: (help, version, command) =>
    [
      'if "%~1"=="-h" goto help',
      'if "%~1"=="--help" goto help',
      'if "%~1"=="--version" goto version',
      `${batchFiles.run(command)}:version`,
      `${batchFiles.run(version)}:help`,
      ...help.map((line) => `echo ${line}`),
      'exit /b 0\r\n',
    ].join('\r\n'),
  run: (command) => `${command.map(batchWord).join(' ')} %*\r\nexit /b %errorlevel%\r\n`,
  fail: (message) => `echo ${message} 1>&2\r\nexit /b 127\r\n`,
};

const formatOf = (platform: NodeJS.Platform): ScriptFormat => (platform === 'win32' ? batchFiles : shellScripts);

/** Begins each script, so that ours can be told from real programs of the same names. */
export const scriptHead = formatOf(process.platform).head;

/** The scripts by their file names. */
export function envtestPrograms(
  { orrery, choices, kubectl }: ProgramFacts,
  platform = process.platform,
): Record<string, string> {
  const { extension, head, server, run, fail } = formatOf(platform);
  // envtest reads `--help` before each start; the shell answers it sooner than Node would.
  const serverScript = (args: readonly string[], flags: readonly string[]): string =>
    head + server(helpOf(flags), [...orrery, 'version'], [...orrery, ...args, '--']);
  const missing = 'kubectl was not on PATH: install it and run "orrery envtest" again';
  return {
    [`kube-apiserver${extension}`]: serverScript(['as-kube-apiserver', ...choices], apiServerFlags),
    [`etcd${extension}`]: serverScript(['as-etcd'], etcdFlags),
    [`kubectl${extension}`]: head + (kubectl === undefined ? fail(missing) : run([kubectl])),
  };
}

function helpOf(flags: readonly string[]): string[] {
  return ['Orrery, for envtest. These flags take effect; others are ignored:', ...flags.map((flag) => `  --${flag}`)];
}

/** One word in a batch file. Paths and controller names have neither quotes nor line breaks, which could not be escaped. */
function batchWord(word: string): string {
  return `"${word.replace(/["\r\n]/g, '').replaceAll('%', '%%')}"`;
}
