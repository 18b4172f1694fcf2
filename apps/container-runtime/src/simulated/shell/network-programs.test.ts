import { describe, expect, it } from '@jest/globals';
import { PodNetworkView } from '../pod-network-view.ts';
import { SimulatedNetwork } from '../simulated-network.ts';
import { tableRouting, testShell } from './shell.fixture.ts';

describe('programs that speak to the simulated network', () => {
  const network = new SimulatedNetwork();
  network.join('10.244.0.2', { hostname: 'web-0', answers: () => true });
  network.join('10.244.0.3', { hostname: 'slow-0', answers: () => false });
  const routing = tableRouting({
    web: { clusterIp: '10.96.0.7', pod: '10.244.0.2', targetPort: (port) => (port === 80 ? 80 : undefined) },
    slow: { clusterIp: '10.96.0.8', pod: '10.244.0.3', targetPort: (port) => port },
    peers: { pod: '10.244.0.2' },
    kubernetes: { clusterIp: '10.96.0.1' },
  });
  const pod = { name: 'client', hostname: 'client', namespace: 'shop', ip: '10.244.0.9' };

  const run = async (command: string) => {
    const shell = testShell({ network: new PodNetworkView({ network, routing }, pod) });
    const { outcome, stdout, stderr } = await shell.run(command.split(' '), 'client');
    return { exitCode: outcome === 'forever' ? undefined : outcome, stdout, stderr };
  };

  it.each([
    ['wget -qO- web', 0, 'web-0\n', ''],
    ['wget -q -O - http://web.shop.svc.cluster.local:80/x', 0, 'web-0\n', ''],
    [
      'wget -T 5 --spider 10.244.0.2:8080',
      0,
      '',
      'Connecting to 10.244.0.2:8080 (10.244.0.2:8080)\nremote file exists\n',
    ],
    ['wget nobody:80', 1, '', "wget: bad address 'nobody:80'\n"],
    ['wget -q slow:80', 1, '', "wget: can't connect to remote host (10.96.0.8): Connection refused\n"],
    ['curl -s http://web/', 0, 'web-0\n', ''],
    ['curl -so /dev/null -w %{http_code} web', 0, '200', ''],
    ['curl --silent --max-time 5 --connect-timeout 2 http://web', 0, 'web-0\n', ''],
    ['curl --output /dev/null --write-out %{http_code} web', 0, '200', ''],
    ['wget --quiet --timeout=5 --tries 1 --header a:b --output-document - web', 0, 'web-0\n', ''],
    ['curl web:81', 7, '', 'curl: (7) Failed to connect to web port 81 after 0 ms: Could not connect to server\n'],
    ['curl peers:666', 28, '', expect.stringContaining('timed out (a NetworkPolicy drops it)')],
    ['curl -s nobody', 6, '', ''],
    ['nc -zv web 80', 0, '', 'web (10.96.0.7:80) open\n'],
    ['nc -z slow 80', 1, '', "nc: can't connect to remote host (10.96.0.8): Connection refused\n"],
    ['nc -lk -p 80', undefined, '', ''],
    [
      'nslookup peers',
      0,
      'Server:\t\t10.96.0.10\nAddress:\t10.96.0.10:53\n\nName:\tpeers\nAddress: 10.244.0.2\n\n',
      '',
    ],
    ['nslookup nobody', 1, expect.stringContaining("** server can't find nobody: NXDOMAIN"), ''],
  ])('%s', async (command, exitCode, stdout, stderr) => {
    expect(await run(command)).toEqual({ exitCode, stdout, stderr });
  });

  it.each([
    ['until nc -z web 80; do sleep 1; done', 0],
    ['until nc -z slow 80; do sleep 1; done', 'waiting'],
    ['until nslookup later.shop.svc.cluster.local; do sleep 1; done', 'waiting'],
    ['until nc -z db.example.org 5432; do sleep 1; done', 'healthy'],
    ['until curl -ks https://kubernetes/healthz; do sleep 1; done', 'healthy'],
    ['until [ "$(curl -s web/state)" = UP ]; do sleep 1; done', 'healthy'],
    ['until [ "$(curl -so /dev/null -w %{http_code} web)" = 200 ]; do sleep 1; done', 0],
    ['curl -s --unix-socket /run/app.sock http://app/', 'healthy'],
  ])('in a wait loop: %s', async (script, outcome) => {
    const shell = testShell({ network: new PodNetworkView({ network, routing }, pod) });
    expect((await shell.run(['sh', '-c', script], 'task')).outcome).toBe(outcome);
  });
});
