import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { ComposeService } from '../deploy/composed-container.ts';
import { repository } from '../support/orrery-command.ts';

const quoted = (word: string) => `'${word.replaceAll("'", `'\\''`)}'`;
const addressOf = (index: number) => `10.99.0.${index + 2}`;

/** Publishes the API server's port: it accepts on a socket of the host's network, which the test sends it. */
const relay = `process.on('message', (host, server) => {
  server.on('connection', (client) => {
    const api = require('node:net').connect(6443, host);
    require('node:stream').pipeline(client, api, client, () => {});
  });
  process.send('listening');
}).on('disconnect', () => process.exit())`;

/**
 * Runs the Compose file of a deployment without images or Docker. Each service has its own network, host name and volumes, and reads its
 * files unchanged. Their bridge has no way out. Needs root.
 */
export async function runCompose(directory: string): Promise<{ kubeconfig: string; stop(): Promise<void> }> {
  const named = Object.entries<ComposeService>(parse(readFileSync(join(directory, 'compose.yaml'), 'utf8')).services);
  const hosts = named.map(([name, { networks }], index) => [addressOf(index), name, ...networks.default.aliases]);
  writeFileSync(join(directory, 'hosts'), `127.0.0.1 localhost\n${hosts.map((line) => line.join(' ')).join('\n')}\n`);
  const script = [
    'mount -t tmpfs tmpfs /run',
    'ip link add compose up type bridge',
    'ip address add 10.99.0.1/24 dev compose',
    ...named.map(([name, service], index) => containerScript(directory, name, service, index)),
    // Only processes that their parents wait for count in the test file's CPU time.
    '"$@"; kill $containers; wait',
  ].join('\n');
  // All processes end with the relay, and the relay with this one.
  const namespaces = ['--net', '--pid', '--kill-child', '--mount-proc'];
  const child = spawn('unshare', [...namespaces, 'sh', '-ec', script, 'sh', process.execPath, '-e', relay], {
    cwd: directory,
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const exited = once(child, 'exit');
  const published = createServer().listen(0, '127.0.0.1');
  await once(published, 'listening');
  const { port } = published.address() as AddressInfo;
  child.send(addressOf(named.findIndex(([name]) => name === 'apiserver-1')), published);
  const [said] = await Promise.race([once(child, 'message'), exited]);
  published.close();
  if (said !== 'listening') throw new Error(`the deployment's containers did not start: exit code ${said}`);
  return {
    kubeconfig: readFileSync(join(directory, 'kubeconfig'), 'utf8').replace(':16443', `:${port}`),
    async stop() {
      if (child.connected) child.disconnect();
      await exited;
    },
  };
}

function containerScript(directory: string, name: string, service: ComposeService, index: number): string {
  const program = /([^/]+):[^:]+$/.exec(service.image)?.[1];
  const entrypoint =
    program === 'nats'
      ? ['nats-server', '--config']
      : [process.execPath, join(repository, `apps/orrery/dist/programs/${program}.js`)];
  const mounts = service.volumes.map((volume) => {
    const [source = '', target = '', mode = 'rw'] = volume.split(':');
    const path = join(directory, source.startsWith('.') ? source : `volumes/${source}`);
    mkdirSync(path, { recursive: true });
    return `mkdir -p ${target}; mount --bind -o ${mode} ${quoted(path)} ${target}`;
  });
  const inside = [
    `hostname ${service.hostname}`,
    'mount -t tmpfs tmpfs /var/lib; mount -t tmpfs tmpfs /etc; cp hosts /etc',
    ...mounts,
    `trap 'kill -9 $!; wait; exit' TERM`,
    `until ${[...entrypoint, ...service.command].map(quoted).join(' ')} & wait $!; do sleep 1; done`,
  ].join('\n');
  return `ip netns add ${name}
    ip link add port${index} up master compose type veth peer name eth0 netns ${name}
    ip -n ${name} address add ${addressOf(index)}/24 dev eth0
    ip -n ${name} link set eth0 up
    ip -n ${name} link set lo up
    env -i PATH="$PATH" ip netns exec ${name} unshare --uts sh -ec ${quoted(inside)} > ${name}.log 2>&1 &
    containers="$containers $!"`;
}
