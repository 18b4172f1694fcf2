/** @needs nats-server */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { freePort, Session, until } from './session.mts';

const user = new Session();
const at = (path) => join(user.directory, path);
const port = await freePort();
writeFileSync(at('password'), 'throwaway');
writeFileSync(
  at('nats.conf'),
  `listen: "127.0.0.1:${port}"
max_payload: 8MB
jetstream { store_dir: "jetstream" }
accounts {
  ORRERY {
    jetstream: enabled
    users: [{
      user: orrery, password: "throwaway"
      permissions {
        publish { allow: ["orrery.>", "_INBOX.>", "_CATCH_UP.>", "$JS.API.>", "$JS.ACK.>", "$JS.FC.>"] }
        subscribe { allow: ["orrery.>", "_INBOX.>", "_CATCH_UP.>", "$JS.EVENT.ADVISORY.STREAM.>"] }
      }
    }]
  }
}`,
);
const nats = spawn('nats-server', ['-c', 'nats.conf'], { cwd: user.directory, stdio: ['ignore', 'ignore', 'pipe'] });
process.on('exit', () => nats.kill());
after(async () => {
  await user.orrery('down').finally(() => nats.kill() && once(nats, 'exit'));
  await user.close();
});
let log = '';
nats.stderr.on('data', (text) => (log += text));
await until(async () => log.includes('Server is ready'));

const services = ['mast', 'lookout'].map((name) => `--service=${join(import.meta.dirname, `services/${name}.mjs`)}`);
await user.orrery(
  `up --processes --node-processes shared --nodes 2 --containers simulated --port 0 --owner ${process.pid}`,
  '--without=dashboard,recorder,log-collector,metrics-server',
  `--nats-url=nats://127.0.0.1:${port}?user=orrery&password-file=password`,
  ...services,
);
const deadLetters = () => user.orrery('events events.lookout-dead');

test('the nodes share a process', async () => {
  const kubelets = (await user.json('status')).filter(({ instance }) => instance.startsWith('kubelet-'));
  assert.deepEqual([kubelets.length, new Set(kubelets.map(({ processId }) => processId)).size], [2, 1]);
});

test('a dead letter has its error, and stays until a replay succeeds', async () => {
  const flag = { apiVersion: 'example.org/v1', kind: 'Flag', metadata: { name: 'peter' }, spec: { text: at('clear') } };
  await until(() => user.send('POST', '/apis/example.org/v1/namespaces/default/flags', flag));
  await until(async () => /was #1.*too foggy/.test(await deadLetters()));
  await assert.rejects(user.orrery('events replay lookout --sequence 1'), { code: 1 });
  assert.match(await deadLetters(), /too foggy/);

  writeFileSync(at('clear'), '');
  await user.orrery('events replay lookout');
  assert.match(await user.orrery('logs lookout'), /read signal 1/);
  assert.doesNotMatch(await deadLetters(), /too foggy/);
});

test('the consumer of a removed service can be deleted', async () => {
  await user.orrery('down');
  await user.orrery(`up --reset service --owner ${process.pid}`);
  assert.match(await user.orrery('status'), /lookout/);
  await user.orrery('events delete-consumer lookout signals');
  assert.doesNotMatch(await user.orrery('status'), /lookout/);
});
