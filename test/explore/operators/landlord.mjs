// Gives each Note a namespace of its name, with a pod and a Service. It has five bugs, unless its argument is `fixed`.
import { call, watch } from './api.mjs';

const isFixed = process.argv.includes('fixed');
const notes = '/apis/example.com/v1';
const archive = '/api/v1/namespaces/kube-public/configmaps';
const [seen, ignored, retitled] = [new Set(), new Set(), new Set()];
const ownerOf = (namespace) => namespace?.metadata.labels.owner;

async function phaseOf({ metadata: { name, uid, generation }, spec, status }) {
  const isValid = spec.text === 'valid';
  if (!isValid && !seen.has(uid) && !isFixed) ignored.add(uid);
  seen.add(uid);
  if (!isValid || ignored.has(uid)) return 'Invalid';
  const path = `/api/v1/namespaces/${name}`;
  const namespace =
    (await call(path)) ?? (await call('/api/v1/namespaces', { metadata: { name, labels: { owner: uid } } }));
  if (ownerOf(namespace) !== uid) return 'Waiting';

  // All Notes share this, and it outlives them on purpose.
  if (!(await call(`${archive}/archive`))) await call(archive, { metadata: { name: 'archive' } });
  const metadata = { name, labels: { app: name } };
  const pod = { metadata, spec: { containers: [{ name, image: 'app' }] } };
  if (!(await call(`${path}/pods/${name}`))) await call(`${path}/pods`, pod);
  const service = {
    metadata,
    spec: { ports: [{ port: 80 }], selector: { app: name, title: isFixed ? undefined : spec.title } },
  };
  // This annotation stays after a revert, which is no bug.
  if (spec.title && generation > 1) retitled.add(uid);
  if (retitled.has(uid)) metadata.annotations = { retitled: 'true' };
  await call(`${path}/services/${name}`, service, 'PUT');
  return spec.draft || (status?.phase === 'Degraded' && !isFixed) ? 'Degraded' : 'Running';
}

async function reconcile({ metadata }) {
  const path = `${notes}/namespaces/${metadata.namespace}/notes/${metadata.name}`;
  try {
    const note = await call(path);
    if (note) await call(`${path}/status`, { ...note, status: { phase: await phaseOf(note) } }, 'PUT');
  } catch {
    setTimeout(reconcile, 50, { metadata });
  }
}

async function cleanUp({ metadata: { name, uid } }) {
  const path = `/api/v1/namespaces/${name}`;
  if (!isFixed || ownerOf(await call(path)) === uid) await call(path, undefined, 'DELETE');
}

async function keepWatching(path, handle) {
  for (;;) await watch(path, handle);
}

await Promise.all([
  keepWatching(`${notes}/notes`, ({ type, object }) => (type === 'DELETED' ? cleanUp(object) : reconcile(object))),
  keepWatching('/api/v1/namespaces', async ({ type }) => {
    if (type === 'DELETED' && isFixed) for (const note of (await call(`${notes}/notes`)).items) await reconcile(note);
  }),
]);
