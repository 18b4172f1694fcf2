// Keeps a ConfigMap for each Note and each name in COPIES. DELETIONS says, for each ConfigMap that somebody deletes in any
// trial, whether to `repair` it, `ignore` that, or `hang`; its last word goes for all later ones. It also reads READS,
// and gives each Note the status.phase in PHASE.
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { send, watch } from './api.mjs';

const { COPIES = 'a', DELETIONS = 'repair', READS = '', PHASE } = process.env;
const configMaps = '/api/v1/namespaces/default/configmaps';
const notes = new Map();

async function create(name, { apiVersion, kind, metadata }) {
  const ownerReferences = [{ apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true }];
  (await send(configMaps, { metadata: { name, ownerReferences } })).resume();
}

function count(file) {
  appendFileSync(file, '.');
  return readFileSync(file).length;
}

count('starts');
for (const resource of READS.split(',').filter(Boolean))
  for (const query of ['', '?watch=1']) (await send(`/api/v1/${resource}${query}`)).resume();

await Promise.all([
  watch('/apis/example.com/v1/notes', async ({ type, object }) => {
    if (type !== 'ADDED') return;
    notes.set(object.metadata.uid, object);
    for (const name of COPIES.split(',').filter(Boolean)) await create(name, object);
    const status = `/apis/example.com/v1/namespaces/default/notes/${object.metadata.name}/status`;
    if (PHASE) (await send(status, { ...object, status: { phase: PHASE } }, 'PUT')).resume();
  }),
  watch(configMaps, async ({ type, object: { metadata } }) => {
    const note = notes.get(metadata.ownerReferences?.[0].uid);
    if (type !== 'DELETED' || note === undefined) return;
    const owner = await send(`/apis/example.com/v1/namespaces/default/notes/${note.metadata.name}`);
    if (owner.resume().statusCode === 404) return;
    const number = count('deletions');
    const action = DELETIONS.split(',').slice(0, number).at(-1);
    process.stdout.write(`deletion ${number}: ${action}\n`);
    if (action === 'repair') await create(metadata.name, note);
    if (action !== 'hang') return;
    writeFileSync('hanging', '');
    for (;;);
  }),
]);
