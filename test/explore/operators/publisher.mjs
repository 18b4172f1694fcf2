// Keeps a ConfigMap and a ServiceAccount for each Note. Each argument turns on one bug; `heartbeat` is none.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { call, watch } from './api.mjs';

const has = (bug) => process.argv.includes(bug);
const notes = '/apis/example.com/v1';

/** `revise` gets the object, if it exists, and returns its new fields, or nothing to leave it as it is. */
async function keep(collection, metadata, revise) {
  const path = `${collection}/${metadata.name}`;
  const old = await call(path);
  const fields = await revise(old, path);
  if (fields) await (old ? call(path, { ...old, ...fields }, 'PUT') : call(collection, { metadata, ...fields }));
}

async function reconcile(path) {
  const note = await call(path);
  if (!note) return;
  const { apiVersion, kind, spec, status, footer } = note;
  const { name, namespace = 'default', uid, generation } = note.metadata;
  const core = `/api/v1/namespaces/${namespace}`;
  const owned = { name, ownerReferences: [{ apiVersion, kind, name, uid, controller: true }] };
  const isNew = status?.edition !== generation;
  const report = (more) =>
    call(`${path}/status`, { ...note, status: { ...status, edition: generation, ...more } }, 'PUT');

  if (has('reports-early') && isNew) await report();
  await keep(`${core}/configmaps`, owned, (old) => {
    if (old && has('reports-early') && !isNew) return undefined;
    return { data: { text: spec.text, footer: old && has('first-footer') ? old.data.footer : footer } };
  });
  await keep(`${core}/serviceaccounts`, has('no-owner') ? { name } : owned, async (old, own) => {
    if (old?.imagePullSecrets && has('replaces')) await call(own, undefined, 'DELETE');
    return old ? undefined : {};
  });
  if (has('secret-type')) await keep(`${core}/secrets`, owned, () => ({ type: `example.com/${spec.title}` }));
  if (has('new-salt')) await keep(`${core}/secrets`, owned, () => ({ stringData: { salt: randomUUID() } }));
  if (has('shared-env')) {
    const env = ['first', 'second'].map((value) => ({ name: 'WORKER', value }));
    await keep(`${core}/podtemplates`, owned, () => ({
      template: { spec: { containers: [{ name, image: 'app', env }] } },
    }));
  }
  // Only for a new generation: otherwise two Notes of one name would race for the binding.
  if (has('one-role') && isNew)
    await keep('/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', { name }, () => ({
      roleRef: { kind: 'ClusterRole', name: 'view' },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    }));
  if (has('stamps')) await sleep(350);
  if (has('stamps') || beats.delete(path)) await report({ text: new Date().toISOString() });
  else if (!has('reports-early') && isNew) await report();
}

const [known, beats, queued] = [new Set(), new Set(), new Set()];
let last = Promise.resolve();

function enqueue(path) {
  if (queued.has(path)) return;
  queued.add(path);
  last = last.then(async () => {
    queued.delete(path);
    await reconcile(path).catch(({ message }) => {
      process.stderr.write(`ERROR ${message}\n`);
      setTimeout(enqueue, 250, path);
    });
  });
}

async function follow(collection) {
  for (;;)
    await watch(collection, ({ object: { kind, metadata } }) => {
      if (kind === 'Note')
        known.add(`${notes}${metadata.namespace ? `/namespaces/${metadata.namespace}` : ''}/notes/${metadata.name}`);
      for (const path of known) if (path.endsWith(`/${metadata.name}`)) enqueue(path);
    });
}

if (has('heartbeat'))
  setInterval(() => {
    for (const path of known) enqueue(beats.add(path) && path);
  }, 400);
await Promise.all([`${notes}/notes`, '/api/v1/configmaps', '/api/v1/serviceaccounts'].map(follow));
