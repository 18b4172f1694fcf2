import { quoted } from '../../terminal/quoted.ts';

/** How the scripts are written on one kind of system. */
interface ScriptFormat {
  readonly extension: string;
  /** Begins each script of an `orrery` command, so that ours can be told from real binaries of the same names. */
  head(command: string): string;
  /** Prints `help` for `--help`, runs `version` for `--version`, else `command` with all arguments. */
  server(help: readonly string[], version: readonly string[], command: readonly string[]): string;
  /** Runs the command with all arguments. */
  run(command: readonly string[]): string;
  fail(message: string): string;
}

const shellScripts: ScriptFormat = {
  extension: '',
  head: (command) => `#!/bin/sh\n# Written by "orrery ${command}".\n`,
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
  head: (command) => `@echo off\r\nrem Written by "orrery ${command}".\r\nchcp 65001 >nul\r\n`,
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

export function scriptFormat(platform = process.platform): ScriptFormat {
  return platform === 'win32' ? batchFiles : shellScripts;
}

/** One word in a batch file. Paths and controller names have neither quotes nor line breaks, which could not be escaped. */
function batchWord(word: string): string {
  return `"${word.replace(/["\r\n]/g, '').replaceAll('%', '%%')}"`;
}
