import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { PodNetworkView } from '../pod-network-view.ts';
import { SimulatedNetwork } from '../simulated-network.ts';
import { tableRouting, testShell } from './shell.fixture.ts';

/** `/404` responds with that status, and `/302` redirects to `/`. The body repeats the request. */
async function serve(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
  const { method, url = '', headers, socket } = request;
  const body = await text(request);
  response.sendDate = false;
  if (url === '/hang') return;
  if (url === '/close') return socket.end();
  if (url === '/short') return socket.end('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nabc');
  if (url === '/huge') return response.end(Buffer.alloc(4 * 1024 * 1024));
  if (url === '/loop') return response.writeHead(302, { Location: url }).end();
  const sent = Object.entries(headers).filter(([name]) => name !== 'user-agent');
  response.writeHead(Number(url.slice(1)) || 200, { Location: '/' });
  return response.end(`${method} ${url} ${sent.sort().join(' ')} ${body}\n`);
}

const servers = {
  HTTP: createServer(serve),
  TLS: createHttpsServer(serve),
  ECHO: createTcpServer((socket) => socket.on('error', () => {}).pipe(socket)),
};
const portOf = (name: string) => (servers[name as keyof typeof servers].address() as AddressInfo).port;
const withPorts = (script: string) => script.replace(/\b(HTTP|TLS|ECHO)\b/g, (name) => `${portOf(name)}`);

const pod = { name: 'client', hostname: 'client', namespace: 'shop', ip: '10.244.0.9' };
const network = new SimulatedNetwork();
for (const ip of [pod.ip, '10.244.0.3']) {
  network.join(ip, {
    ...pod,
    answers: () => true,
    async dial(port) {
      const socket = port === 81 ? connect(join(directory, 'closed')) : connect(port, '127.0.0.1');
      await once(socket, 'connect');
      return socket;
    },
  });
}
const routing = tableRouting({
  web: {
    clusterIp: '10.96.0.7',
    pod: pod.ip,
    targetPort: (port) => ({ 80: portOf('HTTP'), 8443: portOf('TLS') })[port],
  },
  unready: { clusterIp: '10.96.0.8', pod: '10.244.0.3' },
});
const shell = testShell({ network: new PodNetworkView({ network, routing }, pod) });
const run = (script: string, until?: AbortSignal) =>
  shell.run(['sh', '-c', `cd /config; ${withPorts(script)}`], 'task', until);
let directory = '';

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'orrery-curl-'));
  const ca = await CertificateAuthority.create('test');
  const { certificate: cert, key } = await ca.issue({ commonName: 'web', names: ['localhost'] });
  servers.TLS.setSecureContext({ cert, key });
  for (const [name, content] of Object.entries({ 'ca.crt': ca.keyPair.certificate, data: 'one\ntwo\n' })) {
    await shell.configure(name, content);
    await writeFile(join(directory, name), content);
  }
  for (const server of Object.values(servers)) await once(server.listen(0, '127.0.0.1'), 'listening');
});

afterAll(async () => {
  for (const server of Object.values(servers)) server.close();
  await rm(directory, { recursive: true });
});

describe('commands that connect to a local pod', () => {
  it.each([
    [0, `curl -H 'X-A: 1' -H 'X-A: ü' -H Accept: -H 'X-Empty;' -u me:secret 'localhost:HTTP/a?b=c'`],
    [0, `curl -d a=1 -d @data --data-urlencode 'q=a b&c' --url localhost:HTTP`],
    [0, 'echo piped | curl -XPUT --data-binary @- -H Host:other localhost:HTTP'],
    [0, 'curl -X POST localhost:HTTP'],
    [0, 'curl --json [1] localhost:HTTP'],
    [0, 'curl -G -d a=1 localhost:HTTP'],
    [0, 'curl -i localhost:HTTP/404'],
    [0, 'curl -I localhost:HTTP'],
    [0, `curl -D - -o /dev/null -w '%{http_code} %{size_download} %{redirect_url}\\n' localhost:HTTP/302`],
    [0, 'curl -iL -d a localhost:HTTP/302'],
    [0, 'curl -L -d a localhost:HTTP/307'],
    [47, 'curl -L --max-redirs 2 localhost:HTTP/loop'],
    [22, 'curl -f -w %{http_code} localhost:HTTP/500'],
    [22, 'curl --fail-with-body localhost:HTTP/403'],
    [28, 'curl -m 0.1 -w %{http_code} localhost:HTTP/hang'],
    [52, 'curl localhost:HTTP/close'],
    [18, 'curl localhost:HTTP/short'],
    [1, 'curl localhost:ECHO'],
    [0, 'curl -k https://localhost:TLS'],
    [0, 'curl --cacert ca.crt https://localhost:TLS'],
    [60, 'curl --cacert ca.crt https://127.0.0.1:TLS'],
    [60, 'curl https://localhost:TLS'],
    [35, 'curl -k https://localhost:HTTP'],
    [0, `wget -qO- --header 'X-A: 1' --post-data a=1 127.0.0.1:HTTP/302`],
    [0, 'wget -qS --spider 127.0.0.1:HTTP 2>&1'],
    [1, 'wget -qO- 127.0.0.1:HTTP/404 2>&1'],
    [0, `curl -i localhost:HTTP | grep -i '^location: ..$'`],
    [0, `curl -i localhost:HTTP | grep -cvE 'OK|GET'`],
    [0, `curl -d 'up{a=(1)}' localhost:HTTP | grep 'up{a=(1)}$'`],
    [1, 'curl localhost:HTTP | grep -qF G.T'],
    [3, 'curl localhost:HTTP | grep -x GET || exit 3'],
    [0, 'echo hello | nc 127.0.0.1 ECHO'],
  ])('exit with %i and print what the real binary does: %s [needs curl, busybox]', async (code, script) => {
    const real = await new Promise((resolve) => {
      const command = withPorts(script).replace(/\b(wget|nc) /, 'busybox $&');
      const options = { cwd: directory, env: { PATH: process.env.PATH, HOME: directory } };
      execFile('sh', ['-c', command], options, (error, stdout) => resolve({ outcome: error?.code ?? 0, stdout }));
    });
    const { outcome, stdout } = await run(script);
    expect({ outcome, stdout }).toEqual(real);
    expect(outcome).toBe(code);
  });

  it('log the exchange with a Service, with -v', async () => {
    expect(
      await run(`curl -v -k -H 'Authorization: Bearer t' https://web.shop.svc.cluster.local:8443/metrics`),
    ).toMatchObject({
      outcome: 0,
      stdout: expect.stringContaining('authorization,Bearer t'),
      stderr: expect.stringMatching(/^> GET \/metrics HTTP\/1.1\r$.*^< HTTP\/1.1 200 OK\r$/ms),
    });
  });

  it.each([
    ['nc -zv web 80', 0, 'web (10.96.0.7:80) open'],
    ['nc -z localhost 81', 1, 'Connection refused'],
    ['curl localhost:81', 7, 'Failed to connect'],
    ['curl unready', 7, 'Failed to connect'],
    ['wget -T 0.1 web/hang', 1, 'download timed out'],
    ['curl -F a=b web', 2, 'does not support the option -F'],
    ['curl -s --tls-max 1.2 web', 2, 'does not support the option --tls-max'],
    ['curl web web/500', 2, 'does not support the operands'],
    ['curl -w %{certs} web', 2, 'does not support %{certs}'],
    ['curl -m soon web', 2, 'does not support "soon" as a number'],
    ['curl --cacert /ca.pem web', 2, 'does not support the file /ca.pem'],
    ['curl web/huge', 2, 'does not support a response of more than'],
    [`curl web | grep -q 'absent.*text'`, 2, 'the simulated grep does not support'],
    ['nc -u web 80', 2, 'does not support the option -u'],
    ['chmod +x a; if ! curl -f web/500; then exit 3; fi', 3, 'returned error: 500'],
    ['[ $(curl -o /dev/null -w %{http_code} web/500) = 200 ] || exit 3; report', 3, ''],
  ])('%s exits with %i', async (script, outcome, message) => {
    expect(await run(script)).toMatchObject({ outcome, stderr: expect.stringContaining(message) });
  });

  it('retry with backoff, also while the Service has no ready pod', async () => {
    expect(await run('curl --retry 3 --retry-connrefused unready')).toMatchObject({ outcome: 7, slept: 7000 });
    expect(await run('curl -f --retry 2 --retry-delay 5 web/503')).toMatchObject({ outcome: 22, slept: 10_000 });
    expect(await run('curl -f --retry 2 web/404')).toMatchObject({ outcome: 22, slept: 0 });
  });

  it('disconnect when they are killed', async () => {
    const kill = new AbortController();
    const running = run('curl web/hang', kill.signal);
    const [, response] = await once(servers.HTTP, 'request');
    kill.abort();
    await once(response, 'close');
    expect((await running).outcome).not.toBe(0);
  });
});
