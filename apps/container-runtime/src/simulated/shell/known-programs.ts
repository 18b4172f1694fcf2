import { conditionPrograms } from './conditions.ts';
import { filePrograms } from './file-programs.ts';
import { networkPrograms } from './network-programs.ts';
import type { Program } from './process.ts';
import { textPrograms } from './text-programs.ts';

const programs = new Map(
  Object.entries({ ...textPrograms, ...filePrograms, ...conditionPrograms, ...networkPrograms }),
);
const shells = new Set(['sh', 'bash', 'ash', 'dash']);

/** Their effects are not simulated, but none of them is a server. */
const utilities = new Set(
  `awk base64 basename chgrp chmod chown cmp cp cut dd df diff dirname du expr find grep gunzip gzip head id install kill ln mktemp mv
  ps readlink rmdir sed sort stat sync sysctl tar tee tr uname uniq unzip wc which whoami`.split(/\s+/),
);

/** The name of a program of the base system; `/app/test` is not `test`. */
function systemName(program: string): string | undefined {
  return /^(?:(?:\/usr(?:\/local)?)?\/s?bin\/|\/busybox\/)?([^/]+)$/.exec(program)?.[1];
}

export function simulatedProgram(program: string): Program | undefined {
  return programs.get(systemName(program) ?? '');
}

export function isShell(program: string): boolean {
  return shells.has(program.slice(program.lastIndexOf('/') + 1));
}

export function isEnv(program: string): boolean {
  return systemName(program) === 'env';
}

export function isUtility(program: string): boolean {
  return utilities.has(systemName(program) ?? '');
}

/** Whether every simulated image has this program, with its effects. */
export function isSimulated(program: string): boolean {
  return simulatedProgram(program) !== undefined || isShell(program) || isEnv(program);
}
