import { chmodSync, createReadStream, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { UsageError } from '@orrery/cluster/basics';
import type { ListedFile } from '../../channels/container-link/link-requests.ts';
import { writePrivately } from '../../host/private-output.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { sizeText, withProgress } from '../../terminal/with-progress.ts';
import { connectionLost, type Link } from './link.driver.ts';

/** Streams a file or a pipe of this host into the container. Throws `UsageError` and `LinkError`. */
export async function sendFile(link: Link, from: string, to: string, terminal: Terminal): Promise<void> {
  const found = statSync(from, { throwIfNoEntry: false });
  if (!found || found.isDirectory()) throw new UsageError(`there is no file ${from}`);
  const file = createReadStream(from, { highWaterMark: 2 ** 18 });
  const sending = send(link, file, to, found.mode & 0o700, found.isFile() ? found.size : undefined);
  await withProgress(terminal, async () => `sending ${from}: ${sizeText(file.bytesRead)}`, sending);
}

export function sendText(link: Link, content: string, to: string): Promise<void> {
  return send(link, Readable.from([content]), to, 0o600, Buffer.byteLength(content));
}

async function send(link: Link, content: Readable, path: string, mode: number, bytes?: number): Promise<void> {
  const { stream, accepted } = link.open({ kind: 'write', path, mode, bytes });
  // Where the container rejects the file, its reason counts.
  const written = pipeline(content, stream).catch((error: NodeJS.ErrnoException) => {
    if (error.syscall) throw error;
  });
  await Promise.all([written, accepted.then(() => stream.resume())]);
}

export async function readText(link: Link, path: string): Promise<string> {
  return text(await link.response({ kind: 'read', path }));
}

/** Streams a file of the container, or the files of a directory, to this host. Each appears whole or not at all. Does nothing if there is none. */
export async function fetchFiles(link: Link, from: string, to: string, terminal: Terminal): Promise<void> {
  for (const { name, mode, bytes } of await link.ask<ListedFile[]>({ kind: 'list', path: from })) {
    if (/[\\/]|^\.\.?$/.test(name)) continue;
    if (name) mkdirSync(to, { recursive: true, mode: 0o700 });
    const path = join(to, name);
    let received = 0;
    async function* content(): AsyncGenerator<Uint8Array> {
      for await (const chunk of await link.response({ kind: 'read', path: name ? `${from}/${name}` : from })) {
        received += chunk.length;
        yield chunk;
      }
      if (received !== bytes) throw connectionLost();
    }
    const describe = async () => `receiving ${path}: ${sizeText(received)} of ${sizeText(bytes)}`;
    await withProgress(terminal, describe, writePrivately(path, content()));
    chmodSync(path, mode & 0o644);
  }
}
