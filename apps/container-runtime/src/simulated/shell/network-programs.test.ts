import { describe, expect, it } from '@jest/globals';
import { PodNetworkView } from '../pod-network-view.ts';
import { SimulatedNetwork, type SimulatedService } from '../simulated-network.ts';
import { testShell } from './shell.fixture.ts';

const service = (name: string, clusterIP: string, selector: Record<string, string>): SimulatedService => ({
  metadata: { namespace: 'shop', name },
  spec: { clusterIP, selector, ports: [{ port: 80 }] },
});

describe('programs that speak to the simulated network', () => {
  const network = new SimulatedNetwork();
  const join = (ip: string, hostname: string, app: string, ready = true) =>
    network.join(ip, { hostname, namespace: 'shop', labels: { app }, answers: () => ready });
  join('10.244.0.2', 'web-0', 'web');
  join('10.244.0.3', 'slow-0', 'slow', false);
  const services = [
    service('web', '10.96.0.7', { app: 'web' }),
    service('slow', '10.96.0.8', { app: 'slow' }),
    service('peers', 'None', { app: 'web' }),
  ];

  const run = async (command: string, namespace = 'shop') => {
    const pod = { hostname: 'client', namespace, ip: '10.244.0.9' };
    const shell = testShell({ network: new PodNetworkView(network, pod, () => services) });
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

  it('resolve the pods of a headless Service by name', async () => {
    expect(await run('wget -qO- web-0.peers.shop.svc.cluster.local')).toMatchObject({ exitCode: 0, stdout: 'web-0\n' });
    expect(await run('nc -z web-1.peers 80')).toMatchObject({ exitCode: 1 });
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
    const pod = { hostname: 'client', namespace: 'shop', ip: '10.244.0.9' };
    const known = [...services, service('kubernetes', '10.96.0.1', {})];
    const shell = testShell({ network: new PodNetworkView(network, pod, () => known) });
    expect((await shell.run(['sh', '-c', script], 'task')).outcome).toBe(outcome);
  });

  it('find services of other namespaces by their longer names', async () => {
    expect(await run('wget -qO- web', 'other')).toMatchObject({ exitCode: 1 });
    expect(await run('wget -qO- web.shop', 'other')).toMatchObject({ exitCode: 0, stdout: 'web-0\n' });
  });
});
