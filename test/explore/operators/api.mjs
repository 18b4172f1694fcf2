// The API server of KUBECONFIG.

import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';

const { clusters, users } = JSON.parse(readFileSync(process.env.KUBECONFIG, 'utf8'));
const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
const headers = { authorization: `Bearer ${users[0].user.token}`, 'content-type': 'application/json' };

export function send(path, body, method = body ? 'POST' : 'GET') {
  const options = { method, headers, ca: Buffer.from(ca, 'base64') };
  return new Promise((resolve, reject) =>
    request(server + path, options, resolve)
      .on('error', reject)
      .end(JSON.stringify(body)),
  );
}

export async function watch(path, handle) {
  for await (const line of createInterface(await send(`${path}?watch=1`))) await handle(JSON.parse(line));
}

/** Resolves to nothing for 404, and rejects for other errors. */
export async function call(path, body, method) {
  const answer = await json(await send(path, body, method));
  if (answer.code === 404) return undefined;
  if (answer.code >= 400) throw new Error(answer.message);
  return answer;
}
