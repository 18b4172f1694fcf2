import { createReadStream } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { Agent, get } from 'node:http';
import { buffer, json } from 'node:stream/consumers';
import type { Milliseconds } from '@orrery/runtime';
import type { Jsz } from './jet-stream-report.ts';

/** Not the global one, which goes through the environment's proxy under `NODE_USE_ENV_PROXY`. */
const agent = new Agent({ keepAlive: true });

/** From a server's `monitoringUrl`; `undefined` where it does not respond in time. */
export function readJsz(url: string, withConsumers: boolean, timeoutMs: Milliseconds): Promise<Jsz | undefined> {
  return readPage(`${url}/jsz?streams=true&consumers=${withConsumers}`, timeoutMs);
}

/** Whether a server is connected to another; `undefined` where it has no others, or does not respond in time. */
export async function hasRoutes(url: string, timeoutMs: Milliseconds): Promise<boolean | undefined> {
  const varz = await readPage<{ routes?: number; cluster?: { name?: string } }>(`${url}/varz`, timeoutMs);
  return varz?.cluster?.name ? (varz.routes ?? 0) > 0 : undefined;
}

function readPage<Page>(url: string, timeoutMs: Milliseconds): Promise<Page | undefined> {
  return new Promise((resolve) => {
    const fail = (): void => resolve(undefined);
    get(url, { agent, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
      json(response).then((page) => resolve(page as Page), fail);
    }).on('error', fail);
  });
}

/** Of the file system that holds `folder`; `undefined` where the folder does not exist. */
export async function freeBytesIn(folder: string): Promise<number | undefined> {
  const stats = await statfs(folder).catch(() => undefined);
  return stats && stats.bavail * stats.bsize;
}

/** The end of a file that its server may be deleting; empty where it cannot be read. */
export function readFrom(path: string, offset: number): Promise<Buffer> {
  return buffer(createReadStream(path, { start: offset })).catch(() => Buffer.alloc(0));
}
