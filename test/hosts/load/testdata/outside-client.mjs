/** A client that shares no code with Orrery: `outside-client.mjs writes|events|ingress URL`. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { repeat } from './journal.mjs';

const [kind, url] = process.argv.slice(2);

async function expectStatus(status, request) {
  const [response] = await once(request.on('error', () => {}), 'response');
  const body = await text(response);
  if (response.statusCode !== status) throw new Error(`${response.statusCode} ${body.slice(0, 300)}`);
}

function writer() {
  const { clusters, users } = JSON.parse(readFileSync(process.env.KUBECONFIG, 'utf8'));
  const fields = { ...clusters[0].cluster, ...users[0].user };
  const [ca, cert, key] = ['certificate-authority', 'client-certificate', 'client-key'].map((name) => atob(fields[`${name}-data`]));
  const agent = new https.Agent({ ca, cert, key, keepAlive: true });
  let count = 0;
  return async () => {
    const name = `write-${++count}`;
    // A new connection now and then, so that every API server gets writes.
    const headers = { 'content-type': 'application/json', connection: count % 5 === 0 ? 'close' : 'keep-alive' };
    const request = https.request(url, { method: 'POST', agent, headers, signal: AbortSignal.timeout(2_000) });
    await expectStatus(201, request.end(JSON.stringify({ metadata: { name } })));
    return name;
  };
}

const visit = () => expectStatus(200, http.get(url, { agent: false, signal: AbortSignal.timeout(2_000) }));

await repeat(kind, 150, kind === 'ingress' ? visit : writer());
