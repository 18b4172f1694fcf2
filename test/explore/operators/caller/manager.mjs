// Gives each Note a pod of IMAGE with a volume and a Service, and copies what the pod serves into the Note's status.
// Its bug: it takes an existing Service for a sign that all of that is done.
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const { KUBECONFIG, IMAGE } = process.env;
const kubeconfig = KUBECONFIG && JSON.parse(readFileSync(KUBECONFIG, 'utf8'));
const mounted = (name) => readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${name}`);
const token = kubeconfig ? kubeconfig.users[0].user.token : mounted('token');
const ca = kubeconfig ? atob(kubeconfig.clusters[0].cluster['certificate-authority-data']) : mounted('ca.crt');
const notes = '/apis/example.com/v1/namespaces/default/notes';

function send(method, path, body) {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  return new Promise((resolve) =>
    request({ host: 'kubernetes.default.svc', method, path, ca, headers }, resolve).end(JSON.stringify(body)),
  );
}

async function page(url) {
  for (; ; await sleep(200)) {
    const response = await fetch(url, { signal: AbortSignal.timeout(1000) }).catch(() => undefined);
    if (response?.ok) return response.text();
  }
}

async function reconcile(note) {
  const { apiVersion, kind } = note;
  const { name, uid } = note.metadata;
  const metadata = { name, labels: { note: name }, ownerReferences: [{ apiVersion, kind, name, uid }] };
  const create = async (resource, spec) =>
    (await send('POST', `/api/v1/namespaces/default/${resource}`, { metadata, spec })).resume().statusCode === 201;
  if (!(await create('services', { selector: metadata.labels, ports: [{ port: 80 }] }))) return;
  await create('persistentvolumeclaims', {
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '1Mi' } },
  });
  const command = ['sh', '-ec', `printf 'served by %s' $(id -u) >>/data/index.html; exec httpd -f -h /data`];
  await create('pods', {
    terminationGracePeriodSeconds: 0,
    securityContext: { runAsUser: 1000, fsGroup: 1000 },
    containers: [{ name: 'web', image: IMAGE, command, volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }],
  });
  const status = { text: await page(`http://${name}.default.svc`) };
  (await send('PUT', `${notes}/${name}/status`, { ...note, status })).resume();
}

for await (const line of createInterface(await send('GET', `${notes}?watch=1`))) {
  const { type, object } = JSON.parse(line);
  if (type === 'ADDED') await reconcile(object);
}
