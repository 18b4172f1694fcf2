import { createReadStream } from 'node:fs';
import { readdir, readlink, realpath, stat } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import type { NodeLogFolder } from '../volumes/node-log-folder.ts';
import { KubeletApiError } from './kubelet-api-error.ts';

/** `/logs/`: the node's `/var/log`, as its pods see it. No link leads out of it. */
export async function sendNodeLogs(
  folder: NodeLogFolder,
  { path, query }: { readonly path: string; readonly query: URLSearchParams },
  response: ServerResponse,
): Promise<void> {
  if (query.has('query')) throw new KubeletApiError(406, 'logs of services cannot be queried here: see `orrery logs`');
  if (path === '') return sendList([...new Set(['pods/', ...(await namesIn(folder.root).catch(() => []))])], response);
  const file = await resolve(folder, path).catch(() => undefined);
  if (file === undefined) throw new KubeletApiError(404, '404 page not found\n');
  if ((await stat(file)).isFile())
    return pipeline(createReadStream(file), response.writeHead(200, { 'content-type': 'text/plain' }));
  sendList(await namesIn(file), response);
}

async function resolve(folder: NodeLogFolder, path: string): Promise<string | undefined> {
  const named = folder.pathOf(`/var/log/${path}`);
  if (named === undefined) return undefined;
  // A container's link names its target as pods see it.
  const target = await readlink(named).catch(() => '');
  const file = await realpath(folder.pathOf(target) ?? named);
  const roots = await Promise.all([folder.root, folder.pods].map((root) => realpath(root).catch(() => root)));
  const kind = await stat(file);
  return roots.some((root) => `${file}/`.startsWith(`${root}/`)) && (kind.isFile() || kind.isDirectory())
    ? file
    : undefined;
}

async function namesIn(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  return entries.map((entry) => encodeURIComponent(entry.name) + (entry.isDirectory() ? '/' : ''));
}

function sendList(names: readonly string[], response: ServerResponse): void {
  const links = names.toSorted().map((name) => `<a href="${name}">${name}</a>\n`);
  response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(`<pre>\n${links.join('')}</pre>\n`);
}
