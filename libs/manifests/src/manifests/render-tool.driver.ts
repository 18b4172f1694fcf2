import { spawnSync } from 'node:child_process';
import { basename } from 'node:path';
import { findProgram, type Milliseconds, plainLines } from '@orrery/runtime';
import { ManifestError } from './parse-manifests.ts';

const renderTimeout: Milliseconds = 120_000;
const outputBytesMax = 64 * 1024 * 1024;
const errorLengthMax = 2000;

/** kubebuilder's Makefile installs its tools in `bin`. */
export function findTool(name: string): string | undefined {
  return findProgram(name) ?? findProgram(name, ['bin']);
}

/** Runs helm, kustomize or kubectl for `path`. `command` stands for the output in messages. Throws `ManifestError`. */
export function runTool(path: string, tool: string, args: readonly string[]): { output: Uint8Array; command: string } {
  const { status, signal, error, stdout, stderr } = spawnSync(tool, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: renderTimeout,
    killSignal: 'SIGKILL',
    maxBuffer: outputBytesMax,
    windowsHide: true,
  });
  const command = `${basename(tool)} ${args[0]} ${path}`;
  if (status === 0 && !error) return { output: stdout, command };
  const reason = error?.message ?? (String(stderr).trim() || signal || `status ${status}`);
  throw new ManifestError(`${command} fails`, plainLines(reason.slice(-errorLengthMax)));
}
