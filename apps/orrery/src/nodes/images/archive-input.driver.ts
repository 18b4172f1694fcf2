import { createReadStream, existsSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import type { ArchiveInput } from '@orrery/container-runtime';
import { CommandError, type Terminal } from '../../terminal/terminal.ts';

/** Standard input cannot be opened by its path where it is a socket, or another user's pipe. */
export function isStandardInput(operand: string): boolean {
  return ['-', '/dev/stdin', '/dev/fd/0'].includes(operand);
}

/** The archive that an operand names: a file, a pipe or `-`. Shows how much of it has been read. */
export function archiveInput(operand: string, terminal: Terminal): ArchiveInput {
  const isPiped = isStandardInput(operand);
  const name = isPiped ? 'standard input' : resolve(operand);
  if (isPiped && process.stdin.isTTY) throw new UsageError(`${operand} needs an image archive on standard input`);
  if (!isPiped && !existsSync(name)) throw new CommandError(`${name} is not an image archive: there is no such file`);
  async function* content(): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    try {
      for await (const chunk of isPiped ? process.stdin : createReadStream(name)) {
        bytes += chunk.length;
        terminal.progress(`read ${Math.floor(bytes / 2 ** 20)} MiB of ${name}`);
        yield chunk;
      }
    } finally {
      terminal.progress('');
    }
  }
  return { name, content: content() };
}

/** A file that is missing counts too, if its name can only be meant as one. */
export function isArchive(source: string): boolean {
  return (
    /^-$|^[./]|\\|\.(tar|tgz|tar\.gz|tar\.zst)$/.test(source) ||
    statSync(source, { throwIfNoEntry: false })?.isDirectory() === false
  );
}
