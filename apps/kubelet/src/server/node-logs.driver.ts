import { createReadStream } from 'node:fs';
import { readdir, realpath, stat } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { KubeletApiError } from './kubelet-api-error.ts';

/** `/logs/`: the node's log files, of which `pods/` is the only folder. The machine's /var/log is not the node's, and stays closed. */
export async function sendNodeLogs(
  podLogsFolder: string,
  { path, query }: { readonly path: string; readonly query: URLSearchParams },
  response: ServerResponse,
): Promise<void> {
  if (query.has('query')) throw new KubeletApiError(406, 'logs of services cannot be queried here: see `orrery logs`');
  if (path === '') return sendList(['pods/'], response);
  const [top, ...below] = path.split('/');
  const [root, file] = await Promise.all([realpath(podLogsFolder), realpath(join(podLogsFolder, ...below))]).catch(
    () => [],
  );
  if (top !== 'pods' || !file || !`${file}/`.startsWith(`${root}/`))
    throw new KubeletApiError(404, '404 page not found\n');
  if ((await stat(file)).isFile())
    return pipeline(createReadStream(file), response.writeHead(200, { 'content-type': 'text/plain' }));
  const entries = await readdir(file, { withFileTypes: true });
  sendList(
    entries.map((entry) => encodeURIComponent(entry.name) + (entry.isDirectory() ? '/' : '')),
    response,
  );
}

function sendList(names: readonly string[], response: ServerResponse): void {
  const links = names.map((name) => `<a href="${name}">${name}</a>\n`);
  response.writeHead(200, { 'content-type': 'text/html; charset=utf-8' }).end(`<pre>\n${links.join('')}</pre>\n`);
}
