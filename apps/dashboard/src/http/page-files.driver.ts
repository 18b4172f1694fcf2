import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { ignoring } from '@orrery/runtime';
import { contentSecurityPolicy } from '../access/request-guard.ts';

const assetPath = /^\/assets\/([\w-]+\.(js|css|svg))$/;
const contentTypes: Readonly<Record<string, string>> = {
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
};

/** Serves the bundled page. It contains no data, so it needs no session. Every path that is not an asset is a deep link. */
export async function servePage(path: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
  if (!path.startsWith('/assets/')) {
    const nonce = randomBytes(16).toString('base64');
    const policy = contentSecurityPolicy(nonce);
    response.writeHead(200, { 'content-type': 'text/html; charset=utf-8', 'content-security-policy': policy });
    return void response.end(html(nonce));
  }
  const [, name, extension = ''] = assetPath.exec(path) ?? [];
  const content = name === undefined ? undefined : await readAsset(name);
  if (!content) return void response.writeHead(404, { 'content-type': 'text/plain' }).end('not found\n');
  const isGzipped = /\bgzip\b/.test(String(request.headers['accept-encoding']));
  const body = isGzipped ? await promisify(gzip)(content) : content;
  response.writeHead(200, {
    'content-type': contentTypes[extension],
    'content-length': body.length,
    vary: 'accept-encoding',
    ...(isGzipped && { 'content-encoding': 'gzip' }),
    ...(name?.startsWith('part-') && { 'cache-control': 'max-age=31536000, immutable' }),
  });
  response.end(body);
}

async function readAsset(name: string): Promise<Buffer | undefined> {
  return await readFile(new URL(`../../dist/page/${name}`, import.meta.url)).catch(ignoring('ENOENT', 'ENAMETOOLONG'));
}

function html(nonce: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>Orrery</title>
<link rel="icon" href="/assets/icon.svg">
<link rel="stylesheet" href="/assets/main.css" nonce="${nonce}">
<script type="module" src="/assets/main.js"></script>
<body><noscript>The dashboard needs JavaScript.</noscript></body>
</html>
`;
}
