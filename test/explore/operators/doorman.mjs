// Admits a Note only if its cache has the one that `spec.title` names, and gives each a phase. The cache lags: it catches up only after a rejection.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import { call, watch } from './api.mjs';

const [port, certificates] = process.argv.slice(2);
const notes = '/apis/example.com/v1/namespaces/default/notes';
let cached = [];

async function admit(incoming, outgoing) {
  const { request, ...review } = await json(incoming);
  const { title } = request.object.spec;
  const allowed = title === undefined || cached.includes(title);
  if (!allowed) cached = (await call(notes)).items.map(({ metadata }) => metadata.name);
  const response = { uid: request.uid, allowed, status: { message: `there is no Note ${title}` } };
  outgoing.setHeader('content-type', 'application/json').end(JSON.stringify({ ...review, response }));
}

const [key, cert] = ['key', 'crt'].map((type) => readFileSync(`${certificates}/tls.${type}`));
createServer({ key, cert }, admit).listen(Number(port), '127.0.0.1', () =>
  watch(notes, async ({ type, object }) => {
    if (type === 'ADDED')
      await call(`${notes}/${object.metadata.name}/status`, { ...object, status: { phase: 'Running' } }, 'PUT');
  }),
);
