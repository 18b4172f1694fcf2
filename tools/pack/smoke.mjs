/**
 * Checks the three uses of the installed package that every platform and every supported Node must have. Needs nothing but Node, not even kubectl.
 *
 *   node CHECKOUT/tools/pack/smoke.mjs       in a project that has installed the package
 */
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { json } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';

const require = createRequire(resolve('package.json'));
const command = join(dirname(require.resolve('orrery/package.json')), 'bin/orrery.mjs');
const folder = mkdtempSync(join(tmpdir(), 'orrery-smoke-'));
const limit = { timeout: 180_000 };

const labels = { app: 'web' };
const key = { namespace: 'default', name: 'web' };
const web = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: key,
  spec: {
    replicas: 2,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } },
  },
};

// On Windows a file stays locked until its process has exited.
after(() => rmSync(folder, { recursive: true, force: true, maxRetries: 20 }));

test('startCluster() rolls out a Deployment', limit, async (t) => {
  const { Deployment } = require('orrery/api');
  const cluster = await require('orrery/testing').startCluster();
  t.after(() => cluster.close());
  await cluster.api.create(Deployment, web);
  await cluster.waitFor(Deployment, key, (deployment) => deployment?.status.readyReplicas === 2);
});

test('orrery up --bus memory rolls out a Deployment, and down stops it', limit, async (t) => {
  const { kubeconfig } = await orrery('up', '--bus=memory', '--port=0', `--owner=${process.pid}`);
  const field = (name) => new RegExp(`${name}"?: "?([^"\\s]+)`).exec(readFileSync(kubeconfig, 'utf8'))[1];
  const [ca, cert, clientKey] = ['certificate-authority', 'client-certificate', 'client-key'].map((name) =>
    Buffer.from(field(`${name}-data`), 'base64'),
  );
  const send = client(field('server'), { ca, cert, key: clientKey });
  await rollOut(send, t.signal);
  await orrery('down');
  await assert.rejects(send('/version'), { code: 'ECONNREFUSED' });
});

test("orrery envtest's etcd and kube-apiserver roll out a Deployment", limit, async (t) => {
  const { folder: assets } = await orrery('envtest', 'assets');
  const [etcd, port] = [`http://127.0.0.1:${await freePort()}`, await freePort()];
  writeFileSync(join(folder, 'tokens.csv'), 'sesame,admin,1,system:masters\n');
  const flags = [`--etcd-servers=${etcd}`, `--secure-port=${port}`, '--cert-dir=certs', '--token-auth-file=tokens.csv'];
  const servers = [
    startScript(join(assets, 'kube-apiserver'), flags),
    startScript(join(assets, 'etcd'), [`--listen-client-urls=${etcd}`, '--data-dir=etcd']),
  ];
  t.after(async () => {
    for (const server of servers) if (server.kill()) await once(server, 'close');
  });
  const send = await until(t.signal, async () => {
    for (const server of servers) assert.equal(server.exitCode, null, server.output);
    try {
      const ca = readFileSync(join(folder, 'certs/apiserver.crt'));
      const candidate = client(`https://127.0.0.1:${port}`, { ca, headers: { authorization: 'Bearer sesame' } });
      return (await candidate('/api/v1/namespaces/default')).kind === 'Namespace' && candidate;
    } catch {
      return false; // Not listening yet.
    }
  });
  await rollOut(send, t.signal);
});

async function orrery(...args) {
  const { stdout } = await promisify(execFile)(process.execPath, [command, ...args, '--json'], { cwd: folder });
  return JSON.parse(stdout);
}

/** On Windows the script is a batch file, which only a shell can start. */
function startScript(path, args) {
  const options = { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] };
  const child =
    process.platform === 'win32'
      ? spawn(`"${path}.cmd" ${args.join(' ')}`, { ...options, shell: true })
      : spawn(path, args, options);
  child.output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text) => {
      child.output += text;
    });
  return child;
}

function client(server, { headers, ...tls }) {
  const options = { ...tls, agent: false, headers: { ...headers, 'content-type': 'application/json' } };
  return async (path, body) => {
    const sent = request(server + path, { ...options, method: body ? 'POST' : 'GET' }).end(
      body && JSON.stringify(body),
    );
    const [response] = await once(sent, 'response');
    return json(response);
  };
}

async function rollOut(send, signal) {
  const deployments = '/apis/apps/v1/namespaces/default/deployments';
  const created = await send(deployments, web);
  assert.equal(created.kind, 'Deployment', created.message);
  await until(signal, async () => (await send(`${deployments}/web`)).status.readyReplicas === 2);
}

/** Polls, as envtest does: the servers give no other sign. */
async function until(signal, probe) {
  for (;;) {
    const found = await probe();
    if (found) return found;
    await setTimeout(100, undefined, { signal });
  }
}

async function freePort() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return port;
}
