import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { Pod, Service } from '@orrery/api/objects';
import { CertificateAuthority } from '@orrery/certificates';
import { freePort, type TestCluster } from '@orrery/testing';
import { runModes, scriptPod, startLocalCluster, untilLogged } from './local-cluster.ts';

jest.setTimeout(60_000);

const modes = runModes('[needs unshare, nsenter, ip, mount, hostname]');

describe.each(modes)('simulated clients of local pods that run %s [1 of modes]', (_, runMode) => {
  let cluster: TestCluster;
  let port = 0;

  /** The exit code and the log of a simulated pod. */
  async function client(name: string, script: string): Promise<[number | undefined, string]> {
    const key = { namespace: 'default', name };
    const container = { image: 'curlimages/curl', command: ['/bin/sh', '-c'], args: [script] };
    await cluster.api.create(Pod, scriptPod(name, '', container, { restartPolicy: 'Never' }));
    const exitCode = (pod: Pod | undefined) => pod?.status.containerStatuses?.[0]?.state?.terminated?.exitCode;
    await cluster.waitFor(Pod, key, (pod) => exitCode(pod) !== undefined);
    return [exitCode(await cluster.api.get(Pod, key)), await cluster.logs(key)];
  }

  beforeAll(async () => {
    cluster = await startLocalCluster({ runMode });
    port = await freePort();
    const { certificate: cert, key } = (await CertificateAuthority.create('metrics')).keyPair;
    const server = `let status = 503;
      https.createServer(${JSON.stringify({ cert, key })}, (request, response) => {
        if (request.method === 'POST') status = 200;
        response.writeHead(status).end('got ' + request.headers.authorization + '\\n');
      }).listen(${port}, () => console.log('listening'))`;
    await cluster.api.create(
      Pod,
      scriptPod('metrics', server, {
        ports: [{ name: 'https', containerPort: port }],
        readinessProbe: { httpGet: { port, scheme: 'HTTPS' }, periodSeconds: 1 },
      }),
    );
    await cluster.api.create(Service, {
      metadata: { namespace: 'default', name: 'metrics' },
      spec: { selector: { app: 'metrics' }, ports: [{ port: 8443, targetPort: 'https' }] },
    });
    await untilLogged(cluster, 'metrics', /listening/);
  });
  afterAll(() => cluster.close());

  it('reach them by IP, and through a Service once they are ready', async () => {
    const curl = `curl -v -k -H 'Authorization: Bearer t' https://metrics.default.svc.cluster.local:8443/metrics`;
    expect(await client('early', curl)).toEqual([7, expect.stringContaining('Failed to connect')]);
    const ip = (await cluster.api.get(Pod, { namespace: 'default', name: 'metrics' }))?.status.podIP;
    const script = `curl -kd ready https://${ip}:${port}; until ${curl}; do sleep 0.1; done`;
    const [exitCode, log] = await client('scrape', script);
    expect(log).toContain('< HTTP/1.1 200 OK');
    expect(log).toContain('got Bearer t');
    expect(exitCode).toBe(0);
    expect((await client('check', `${curl} | grep -q other`))[0]).toBe(1);
  });

  it('reach the loopback interface of their own pod', async () => {
    const own = await freePort();
    const server = `net.createServer((socket) => socket.pipe(socket)).listen(${own}, '127.0.0.1')`;
    const containers = [
      { name: 'server', image: 'script', args: ['-e', server] },
      {
        name: 'client',
        image: 'busybox',
        command: ['sh', '-c', `until [ "$(echo hello | nc localhost ${own})" = hello ]; do sleep 0.1; done; exit 42`],
      },
    ];
    await cluster.api.create(Pod, scriptPod('mixed', '', {}, { containers, restartPolicy: 'Never' }));
    await cluster.waitFor(Pod, { namespace: 'default', name: 'mixed' }, (pod) =>
      (pod?.status.containerStatuses ?? []).some(({ state }) => state?.terminated?.exitCode === 42),
    );
  });
});
