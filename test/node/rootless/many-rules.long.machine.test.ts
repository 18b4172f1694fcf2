/** @needs kubectl, nats-server, slirp4netns, newuidmap, setpriv, nft */
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { eventually } from '../../support/eventually.ts';
import { succeeded } from '../../support/orrery-command.ts';
import { RootlessMachine } from './rootless-machine.ts';

jest.setTimeout(900_000);

let machine: RootlessMachine;
beforeEach(() => {
  machine = new RootlessMachine();
  return machine.start();
});
afterEach(() => machine.remove());

const services = Array.from({ length: 500 }, (_, index) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: `s${index}` },
  spec: {
    clusterIP: `10.96.${1 + (index >> 7)}.${1 + (index & 127)}`,
    selector: { app: 'web' },
    ports: [80, 81].map((port) => ({ name: `p${port}`, port, targetPort: 8080 })),
  },
}));

/** Each opens three ports of the server to the client, and to a CIDR of its own. */
const policies = Array.from({ length: 200 }, (_, index) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name: `p${index}` },
  spec: {
    podSelector: { matchLabels: { app: 'web' } },
    ingress: [
      {
        from: [{ podSelector: { matchLabels: { app: 'client' } } }, { ipBlock: { cidr: `198.18.${index}.0/24` } }],
        ports: [8080, 10_000 + 2 * index, 20_000 + 2 * index].map((port) => ({ port })),
      },
    ],
  },
}));

/** Sends to every address that the server can get, from its first moment on, and logs each response. */
const intrusion = `while :; do
  for host in $(seq 2 16); do timeout 1 nc \${POD_IP%.*}.$host 8080 </dev/null 2>/dev/null & done; wait; sleep 0.3
done`;

it.each(['iptables', 'nftables'])('holds 500 Services and 200 NetworkPolicies in the mode %s', async (mode) => {
  const up = () => machine.up('--proxy-mode', mode);
  const targets = services.flatMap(({ spec }) => spec.ports.map(({ port }) => `${spec.clusterIP}:${port}`));
  const allAnswer = async () => {
    const script = `for target in ${targets.join(' ')}; do nc -w 2 \${target%:*} \${target#*:} </dev/null || break; done | wc -l`;
    await eventually('every port answers', async () => (await machine.inPod('client', script)) === '1000');
    expect(await machine.kubectl('logs', 'intruder')).toBe('');
    expect(succeeded(await machine.orrery('status'))).not.toContain('failed');
  };
  const server = machine.pod('web', 'nc -ll -p 8080 -e echo served');
  const env = [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
  const lean = { enableServiceLinks: false };

  await up();
  await machine.apply(...policies);
  await machine.apply(
    { ...server, spec: { ...server.spec, ...lean } },
    machine.pod('client', 'sleep 3600', lean),
    machine.pod('intruder', intrusion, lean, { env }),
  );
  await machine.ready('web', 'client', 'intruder');
  for (let first = 0; first < services.length; first += 100) await machine.apply(...services.slice(first, first + 100));
  await allAnswer();

  succeeded(await machine.orrery('stop', 'kube-proxy-node-1'));
  succeeded(await machine.orrery('stop', 'pod-network-node-1'));
  await machine.kubectl('delete', 'pod', 'client');
  await machine.apply(machine.pod('client', 'sleep 3600', lean));
  succeeded(await machine.orrery('start', 'kube-proxy-node-1'));
  succeeded(await machine.orrery('start', 'pod-network-node-1'));
  await machine.kubectl('delete', 'pod', 'web');
  await machine.apply({ ...server, spec: { ...server.spec, ...lean } });
  await machine.ready('web', 'client');
  await allAnswer();

  succeeded(await machine.orrery('down'));
  await up();
  await allAnswer();

  // The intruder does see the server once nothing denies it.
  await machine.kubectl('delete', '--raw', '/apis/networking.k8s.io/v1/namespaces/default/networkpolicies');
  await eventually('it is served', async () => (await machine.kubectl('logs', 'intruder')).includes('served'));
});
