import { createReadStream, existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ArchiveInput } from '@orrery/container-runtime';
import { UsageError } from '../command-line/command-line.ts';
import type { Terminal } from '../terminal/terminal.ts';

class MissingArchiveError extends Error {
  override readonly name = 'MissingArchiveError';
}

/** Standard input cannot be opened by its path where it is a socket, or another user's pipe. */
const standardInput = ['-', '/dev/stdin', '/dev/fd/0'];

/** The archive that an operand names: a file, a pipe or `-`. Shows how much of it has been read. */
export function archiveInput(operand: string, terminal: Terminal): ArchiveInput {
  const isStandardInput = standardInput.includes(operand);
  const name = isStandardInput ? 'standard input' : resolve(operand);
  if (isStandardInput && process.stdin.isTTY)
    throw new UsageError(`${operand} needs an image archive on standard input`);
  if (!isStandardInput && !existsSync(name))
    throw new MissingArchiveError(`${name} is not an image archive: there is no such file`);
  async function* content(): AsyncGenerator<Uint8Array> {
    let bytes = 0;
    try {
      for await (const chunk of isStandardInput ? process.stdin : createReadStream(name)) {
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
