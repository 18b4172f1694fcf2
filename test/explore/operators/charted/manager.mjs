#!/usr/bin/env node
// An operator for Memos that expects to run in the pod of its chart. It makes the certificate of its conversion webhook.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createServer, request } from 'node:https';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';

const text = { type: 'string' };
const { values: flags } = parseArgs({
  options: { port: text, certificates: text, credentials: text, rotate: text, bug: text },
});
const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, WATCH_NAMESPACE: namespace } = process.env;
const signature = readFileSync(`${process.env.TEMPLATES}/signature`, 'utf8');
const base64 = (value) => Buffer.from(value).toString('base64');

function send(method, path, body) {
  const [ca, token] = ['ca.crt', 'token'].map((name) => readFileSync(`${flags.credentials}/${name}`));
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const headers = { authorization: `Bearer ${token}`, 'content-type': type };
  return new Promise((resolve, reject) => {
    request({ host, port, method, path, ca, headers }, resolve).on('error', reject).end(JSON.stringify(body));
  });
}

const write = async (...args) => json(await send(...args));

/** Both ways of cert-controller: it exits after the first certificate, and waits until a later one is in its volume. */
async function rotateCertificate() {
  const file = `${flags.certificates}/pem`;
  const secret = `/api/v1/namespaces/${namespace}/secrets/serving`;
  const isFirst = (await json(await send('GET', secret))).data === undefined;
  if (flags.rotate === 'never' && existsSync(file)) return readFileSync(file, 'utf8');
  const key = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout -';
  const names = `-subj /CN=memos -addext subjectAltName=DNS:memos.${namespace}.svc`;
  const pem = String(execFileSync('openssl', `req -x509 ${key} ${names}`.split(' '), { stdio: 'pipe' }));
  await write('PATCH', secret, { data: { pem: base64(pem) } });
  const clientConfig = { caBundle: base64(pem.slice(pem.indexOf('-----BEGIN CERTIFICATE'))) };
  await write('PATCH', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/memos.example.com', {
    spec: { conversion: { webhook: { clientConfig } } },
  });
  if (isFirst) process.exit(0);
  while (!existsSync(file) || readFileSync(file, 'utf8') !== pem) await sleep(20);
  return pem;
}

/** `spec.text` of v1 is `spec.body` in v2. */
async function convert(incoming, outgoing) {
  const {
    request: { uid, objects, desiredAPIVersion: apiVersion },
    ...review
  } = await json(incoming);
  const field = apiVersion.endsWith('v1') ? 'text' : 'body';
  const convertedObjects = objects.map((memo) => ({
    ...memo,
    apiVersion,
    spec: { [field]: memo.spec?.text ?? memo.spec?.body },
  }));
  outgoing.setHeader('content-type', 'application/json');
  outgoing.end(JSON.stringify({ ...review, response: { uid, convertedObjects, result: { status: 'Success' } } }));
}

async function reconcile({ apiVersion, kind, metadata: { name, uid }, spec }) {
  const { reason } = await write('POST', `/api/v1/namespaces/${namespace}/configmaps`, {
    metadata: { name, ownerReferences: [{ apiVersion, kind, name, uid, controller: true }] },
    data: { text: spec.text, goCache: process.env.GOCACHE, signature },
  });
  if (reason === 'AlreadyExists' && flags.bug === 'crash') throw new Error(`${name} exists already`);
}

const pem = await rotateCertificate();
createServer({ key: pem, cert: pem }, convert).listen(Number(flags.port), process.env.POD_IP);
for await (const line of createInterface(
  await send('GET', `/apis/example.com/v1/namespaces/${namespace}/memos?watch=1`),
)) {
  const { type, object } = JSON.parse(line);
  if (type === 'ADDED') await reconcile(object);
}
