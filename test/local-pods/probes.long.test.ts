import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type Container, Event, Pod } from '@orrery/api/objects';
import { CertificateAuthority } from '@orrery/certificates';
import { freePort, type TestCluster } from '@orrery/testing';
import { runModes, scriptPod, startLocalCluster, untilLogged } from './local-cluster.ts';

const key = (name: string) => ({ namespace: 'default', name });
const patiently = { timeout: '60s' };
const often = { periodSeconds: 1, timeoutSeconds: 30 };
const idle = 'setInterval(() => {}, 1000);';
/** Logs each path, and responds with the status in it. */
const serve = (port: number) =>
  `require('http').createServer(({ url }, response) => { console.log('got', url); response.writeHead(Number(url.slice(1))).end(); }).listen(${port});`;
const serveOnSignal = (port: number) =>
  `process.on('SIGUSR2', () => { ${serve(port)} }); console.log('waiting'); ${idle}`;

const modes = runModes('[needs unshare, nsenter, ip, mount, hostname]');

describe.each(modes)('probes of local pods %s [1 of modes]', (_, runMode) => {
  let cluster: TestCluster;
  let directory: string;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'orrery-probes-'));
    cluster = await startLocalCluster({ runMode });
  });

  afterAll(async () => {
    await cluster.close();
    rmSync(directory, { recursive: true });
  });

  const create = (...args: Parameters<typeof scriptPod>) => cluster.api.create(Pod, scriptPod(...args));
  const pidOf = (name: string) => Number(cluster.imageMappings().containers.find(({ pod }) => pod === name)?.pid);
  const ready = (name: string) =>
    cluster.waitFor(Pod, key(name), (pod) => pod?.status.containerStatuses?.[0]?.ready === true, patiently);
  const reported = (name: string, pattern: RegExp) =>
    cluster.waitForAll(
      Event,
      (events) =>
        events.some(({ involvedObject, message = '' }) => involvedObject.name === name && pattern.test(message)),
      patiently,
    );

  it('connects for TCP, HTTPS and gRPC probes and HTTP hooks, and simulates those of a sibling', async () => {
    const [plain, secure, grpc, unused] = [await freePort(), await freePort(), await freePort(), await freePort()];
    const { keyPair } = await CertificateAuthority.create('probes');
    const script = `${serve(plain)} process.on('SIGTERM', () => {});
      https.createServer(${JSON.stringify({ cert: keyPair.certificate, key: keyPair.key })}, (_, response) => { console.log('TLS'); response.end(); }).listen(${secure});
      http2.createServer((_, response) => { console.log('gRPC'); response.end(Buffer.from([0, 0, 0, 0, 2, 8, 1])); }).listen(${grpc});`;
    const sibling: Container = {
      name: 'proxy',
      image: 'envoy',
      restartPolicy: 'Always',
      readinessProbe: { httpGet: { port: unused }, ...often },
    };
    await create(
      'all',
      script,
      {
        startupProbe: { tcpSocket: { port: grpc }, failureThreshold: 60, ...often },
        livenessProbe: { httpGet: { port: secure, scheme: 'HTTPS' }, ...often },
        readinessProbe: { grpc: { port: grpc }, ...often },
        lifecycle: { preStop: { httpGet: { port: plain, path: '/204' } } },
      },
      { initContainers: [sibling] },
    );

    await ready('all');
    await untilLogged(cluster, 'all', /TLS.*gRPC.*TLS/s);
    expect((await cluster.api.get(Pod, key('all')))?.status.initContainerStatuses?.[0]?.ready).toBe(true);
    expect(JSON.stringify(await cluster.api.list(Event))).not.toContain(`:${unused}`);
    await cluster.api.delete(Pod, key('all'));
    await untilLogged(cluster, 'all', /got \/204/);
    await cluster.api.delete(Pod, key('all'), { gracePeriodSeconds: 0 });
  });

  it('reports real failures, and kills a process that is not live', async () => {
    const [sick, plain, closed] = [await freePort(), await freePort(), await freePort()];
    await create(
      'sick',
      serve(sick),
      {
        startupProbe: { tcpSocket: { port: sick }, failureThreshold: 60, ...often },
        livenessProbe: { httpGet: { port: sick, path: '/500' }, failureThreshold: 1, ...often },
      },
      { restartPolicy: 'Never' },
    );
    await create('wrong', serve(plain), {
      readinessProbe: { httpGet: { port: closed }, ...often },
      livenessProbe: { httpGet: { port: plain, scheme: 'HTTPS' }, failureThreshold: 600, ...often },
    });

    await reported('sick', /Liveness probe failed: HTTP probe failed with statuscode: 500/);
    await cluster.waitFor(Pod, key('sick'), (pod) => pod?.status.phase === 'Failed', patiently);
    await reported('wrong', /Readiness probe failed: Get "http:.*": dial tcp [\d.:]+ connect: connection refused/);
    await reported('wrong', /Liveness probe failed: Get "https:.*SSL/);
  });

  it('probes a pod on the host network', async () => {
    const port = await freePort();
    await create(
      'on-host',
      serve(port),
      { readinessProbe: { httpGet: { host: '127.0.0.1', port, path: '/200' }, ...often } },
      { hostNetwork: true },
    );

    await ready('on-host');
    await untilLogged(cluster, 'on-host', /got \/200/);
  });

  // The rest is the same in both modes.
  if (runMode !== 'plain') return;

  it('does not kill a process that a debugger has stopped [needs python3]', async () => {
    const port = await freePort();
    await create('debugged', serve(port), {
      startupProbe: { tcpSocket: { port }, failureThreshold: 60, ...often },
      livenessProbe: { httpGet: { port, path: '/200' }, periodSeconds: 1 },
    });
    await ready('debugged');
    const ptraceAttach = `import ctypes; ctypes.CDLL(None).ptrace(16, ${pidOf('debugged')}, 0, 0); input()`;
    const tracer = spawn('python3', ['-c', ptraceAttach]);
    try {
      await reported('debugged', /Liveness probe failure ignored: a debugger/);
    } finally {
      tracer.stdin.end('\n');
      await once(tracer, 'exit');
    }
    await cluster.api.delete(Pod, key('debugged'), { gracePeriodSeconds: 0 });
  });

  it('does not take a restored pod for ready before its new process is', async () => {
    const port = await freePort();
    await create('restored', serveOnSignal(port), {
      startupProbe: { tcpSocket: { port }, failureThreshold: 120, ...often },
    });
    await untilLogged(cluster, 'restored', /waiting/);
    process.kill(pidOf('restored'), 'SIGUSR2');
    await ready('restored');
    const snapshot = await cluster.snapshot();
    await cluster.api.delete(Pod, key('restored'));
    await cluster.waitFor(Pod, key('restored'), (pod) => pod === undefined, patiently);

    await cluster.restore(snapshot);

    await untilLogged(cluster, 'restored', /waiting/);
    await cluster.waitFor(
      Pod,
      key('restored'),
      (pod) => pod?.status.containerStatuses?.[0]?.ready === false,
      patiently,
    );
    process.kill(pidOf('restored'), 'SIGUSR2');
    await ready('restored');
  });

  it('gives a starting process its real time, whether the clock is advanced or paused', async () => {
    const port = await freePort();
    await create('slow', serveOnSignal(port), {
      startupProbe: { httpGet: { port, path: '/200' }, failureThreshold: 120, ...often },
    });
    await untilLogged(cluster, 'slow', /waiting/);

    await cluster.clock.pause();
    await cluster.clock.advance('5m');
    process.kill(pidOf('slow'), 'SIGUSR2');

    expect((await ready('slow'))?.status.containerStatuses?.[0]?.restartCount).toBe(0);
    await cluster.clock.resume();
  });

  it('does not wait for the initial delay after a rebuild', async () => {
    const [file, port] = [join(directory, 'server.cjs'), await freePort()];
    writeFileSync(file, `${serve(port)} console.log('first');`);
    await cluster.mapImage('server', [process.execPath, file]);
    const late = { httpGet: { port, path: '/200' }, initialDelaySeconds: 3600, periodSeconds: 3600 };
    await create('rebuilt', '', { image: 'server', args: [], startupProbe: late, readinessProbe: late });
    await untilLogged(cluster, 'rebuilt', /first/);

    writeFileSync(file, `${serve(port)} console.log('second');`);

    expect((await ready('rebuilt'))?.status.containerStatuses?.[0]?.restartCount).toBe(1);
  });
});
