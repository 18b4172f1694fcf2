import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { describe, expect, it } from '@jest/globals';
import { Attach, AuthenticationV1Api, KubeConfig, PortForward } from '@kubernetes/client-node';
import { ConfigMap, Pod } from '@orrery/api/objects';
import { execInPod } from '../support/exec-in-pod.ts';
import { runModes } from './local-cluster.ts';
import { idle, isAlive, key, ProcessPods } from './process-pods.ts';

const shell = (script: string) => ({ command: ['sh', '-c', script] });
const node = (script: string) => ({ image: 'script', args: ['-e', script] });
const mounts = (...paths: string[]) => ({ volumeMounts: paths.map((mountPath) => ({ name: 'data', mountPath })) });
const emptyDir = { volumes: [{ name: 'data', emptyDir: {} }] };

const modes = runModes('[needs unshare, nsenter, ip, mount, hostname]');

describe.each(modes)('local containers %s [1 of modes]', (_, runMode) => {
  const pods = new ProcessPods(runMode);

  function kubeconfig(): KubeConfig {
    const config = new KubeConfig();
    config.loadFromString(pods.cluster.kubeconfig ?? '');
    return config;
  }

  const exec = (pod: string, ...command: string[]) => execInPod(pods.cluster, pod, 'main', command);

  it("get the pod's arguments and variables verbatim, and none of the host's", async () => {
    const odd = 'a "b" \'c\' `d` $e\n\\f';
    const env = [
      { name: 'odd.name-1', value: odd },
      { name: 'NODE_OPTIONS', value: '--require=missing' },
      { name: 'PATH', value: '/data' },
    ];
    const args = ['-p', 'JSON.stringify([process.argv.slice(1), process.env, process.cwd()])', odd, ''];
    const { log } = await pods.run('inputs', {
      image: 'script',
      command: ['/manager'],
      args,
      env,
      workingDir: '/my/work',
    });
    const [argv, variables, cwd] = JSON.parse(log.trim().split('\n').at(-1) ?? '');
    expect(argv).toEqual([odd, '']);
    expect(variables).toMatchObject({ 'odd.name-1': odd, HOSTNAME: 'inputs', OUT: pods.directory });
    expect(variables).not.toHaveProperty('JEST_WORKER_ID');
    expect(variables.PATH).not.toContain('/data');
    expect(cwd).toMatch(/\/my\/work$/);
    expect(log).toContain("the pod's NODE_OPTIONS is ignored");
  });

  it('report their output, exit code and termination message', async () => {
    const args = ['echo broken >/dev/stderr; printf why >"$2"; exit 3', '/dev/termination-log'];
    expect(await pods.run('fails', { args })).toMatchObject({ exitCode: 3, message: 'why', log: 'broken\n' });
    expect(await pods.run('killed', { args: ['kill -KILL $$$$'] })).toMatchObject({ exitCode: 137, log: '' });
  });

  it('share files with a script, of which only the mapped binary runs', async () => {
    const script = `echo "$HOSTNAME" >/tmp/name; chown 1 /tmp/name; N=$(tool 'echo 4'); exec /app/tool 'cat "$2"; exit $3' /tmp/name $N`;
    const { exitCode, log } = await pods.run('script', shell(script));
    expect(log).toMatch(/^orrery: chown did not run.*\nscript\n$/);
    expect(exitCode).toBe(4);
  });

  it('fail when a script fails a check, or needs what does not run', async () => {
    const other = pods.build('other', 'touch "$OUT/other-ran"');
    const scripts = [
      `'${other}'`,
      'tool "echo bad" | grep good',
      'tool "$(uname -s)"',
      'tool true & true',
      'tool true & wait',
    ];
    const ends = await Promise.all(scripts.map((script, index) => pods.run(`unknown-${index}`, shell(script))));
    expect(ends.map(({ exitCode }) => exitCode)).toEqual([127, 1, 126, 127, 0]);
    expect(ends[0]?.message).toContain('other did not run');
    expect(await pods.run('replaced', { command: [other, 'echo mapped'] })).toMatchObject({
      log: expect.stringMatching(/tool runs in place of .*other\nmapped\n$/),
    });
    expect(existsSync(join(pods.directory, 'other-ran'))).toBe(false);
  });

  it('run the binary for exec and probes, and name what did not run', async () => {
    await pods.cluster.simulate({ match: { name: 'execs' }, allowSimulated: true });
    await pods.start('execs', {
      args: [`echo here >"$2"; ${idle}`, '/tmp/mark'],
      startupProbe: { exec: { command: ['health-check'] }, periodSeconds: 1 },
      lifecycle: { postStart: { exec: { command: ['tool', 'echo hook >"$OUT/hook"'] } } },
    });
    expect(pods.read('hook')).toBe('hook\n');
    expect(await exec('execs', 'tool', 'cat "$2"; exit 5', '/tmp/mark')).toEqual({ output: 'here\n', exitCode: 5 });
    expect(await exec('execs', 'cat', '/tmp/mark')).toEqual({ output: 'here\n', exitCode: 0 });
    expect(await exec('execs', 'psql')).toEqual({ output: expect.stringContaining('psql did not run'), exitCode: 127 });
    expect(await pods.cluster.logs(key('execs'))).toContain('health-check did not run');
  });

  it('serve attach, port-forward and their usage', async () => {
    const script = `process.stdin.pipe(process.stdout); globalThis.ballast = Buffer.alloc(64e6, 1);
      net.createServer((s) => s.pipe(s)).listen(0, '127.0.0.1', function () { console.log('started', this.address().port); })`;
    await pods.start('echo', { ...node(script), stdin: true });
    const port = Number(/\d+/.exec(await pods.cluster.logs(key('echo'))));
    const echoes = async (connect: (output: PassThrough, input: PassThrough) => Promise<unknown>) => {
      const [input, output] = [new PassThrough(), new PassThrough()];
      await connect(output, input);
      input.write('hello');
      expect(String(await once(output, 'data'))).toBe('hello');
    };
    await echoes((output, input) =>
      new Attach(kubeconfig()).attach('default', 'echo', 'main', output, null, input, false),
    );
    await echoes((output, input) =>
      new PortForward(kubeconfig()).portForward('default', 'echo', [port], output, null, input),
    );
    const { body } = await pods.cluster.raw.get('/api/v1/nodes/node-1/proxy/stats/summary');
    const stats = body.pods.find(({ podRef }: { podRef: { name: string } }) => podRef.name === 'echo');
    expect(stats.containers[0].memory.workingSetBytes).toBeGreaterThan(64e6);
  });

  it('take their children with them', async () => {
    const server = createServer().listen(join(pods.directory, 'socket'));
    const closed = once(server, 'connection').then(([socket]) => once(socket.resume(), 'close'));
    // The child keeps the connection open. Only Linux shows one that has left its process group.
    const script = `const socket = net.connect(process.env.OUT + '/socket', () => {
      child_process.spawn('sleep', ['1000'], { detached: process.platform === 'linux', stdio: [socket, 1, 2] }); process.exit(); })`;
    expect(await pods.run('parent', node(script))).toMatchObject({ exitCode: 0 });
    await closed;
    server.close();
  });

  it('take a kill fault, and reject faults that need a cgroup', async () => {
    const pid = await pods.start('victim', { args: [idle] });
    await expect(pods.cluster.chaos.inject({ kind: 'cpu', pod: 'victim' })).rejects.toThrow('has no cgroup');
    await pods.cluster.chaos.inject({ kind: 'kill', pod: 'victim', container: '*' });
    const { lastState } = await pods.until('victim', ({ restartCount }) => restartCount === 1);
    expect(lastState?.terminated?.exitCode).toBe(137);
    expect(isAlive(pid)).toBe(false);
  });

  it('have volumes at any path, also inside each other', async () => {
    const paths = ['/tmp', '/tmp/certs', '/etc/my app\n#\\040', '/../../up'];
    const volumes = paths.map((__, index) => ({ name: `v${index}`, emptyDir: {} }));
    const all = paths.map((mountPath, index) => ({ name: `v${index}`, mountPath }));
    const writer = { name: 'writer', image: 'busybox', ...shell('for n in 0 1 2 3; do echo $n >/v$n/n; done') };
    const initContainers = [{ ...writer, volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })) }];
    const args = ['cat "$2/n" "$HOME/certs/n" "$4/n" "$5/n"', ...paths];
    expect(await pods.run('paths', { args, volumeMounts: all }, { volumes, initContainers })).toMatchObject({
      log: '0\n1\n2\n3\n',
    });
  });

  it('create no mount point through a symlink', async () => {
    const initContainers = [
      { name: 'link', image: 'tool', args: ['ln -s "$OUT" "$2"', '/data/link'], ...mounts('/data') },
    ];
    await pods.create('link', mounts('/data', '/data/link/escaped'), { ...emptyDir, initContainers });
    await pods.until('link', ({ state }) => state?.waiting?.message?.includes('is a symlink'));
    expect(readdirSync(pods.directory)).not.toContain('escaped');
    await pods.cluster.api.delete(Pod, key('link'));
  });

  it('run the mapped binary even if a volume is to cover it', async () => {
    await pods.cluster.api.create(ConfigMap, { metadata: key('code'), data: { tool: '#!/bin/sh\necho other' } });
    const volumes = [{ name: 'data', configMap: { name: 'code', defaultMode: 0o755 } }];
    const { log } = await pods.run(
      'cover',
      { args: ['echo mapped'], ...mounts(pods.directory, '/usr/lib') },
      { volumes },
    );
    expect(log).toMatch(runMode === 'plain' ? /^mapped\n$/ : /^(.* is not mounted.*\n){2}mapped\n$/);
  });

  if (runMode === 'namespaces')
    it("do not start with a writable volume in the mapping's directory", async () => {
      await pods.create('exposed', mounts(join(process.cwd(), 'data')), emptyDir);
      await pods.until('exposed', ({ state }) => state?.waiting?.message?.includes('would write to'));
      await pods.cluster.api.delete(Pod, key('exposed'));
    });

  if (runMode === 'namespaces')
    it('have their own user, /tmp and processes, and read-only mounts', async () => {
      const args = [
        'id -u; touch /data/file 2>&1; ls -A /var/tmp; grep -c isolated /etc/hosts; grep -ac orrery-container /proc/1/cmdline',
      ];
      const volumeMounts = [{ name: 'data', mountPath: '/data', readOnly: true }];
      const { log } = await pods.run(
        'isolated',
        { args, volumeMounts, securityContext: { runAsUser: 1234 } },
        emptyDir,
      );
      expect(log).toMatch(/^1234\n.*Read-only file system\n1\n1\n$/);
    });
  else
    it('get a kubeconfig, loopback for their IP, and no leader election', async () => {
      const env = [{ name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
      const args = [
        `echo "$2 $3"; echo "$KUBECONFIG" >"$OUT/kubeconfig"; ${idle}`,
        '--leader-elect',
        '--bind=$(IP):80',
      ];
      await pods.start('client', { args, env });
      expect(await pods.cluster.logs(key('client'))).toMatch(
        /leader election is turned off.*\n--leader-elect=false --bind=127.0.0.1:80/,
      );
      const config = new KubeConfig();
      config.loadFromFile(pods.read('kubeconfig').trim());
      const { status } = await config.makeApiClient(AuthenticationV1Api).createSelfSubjectReview({ body: {} });
      expect(status?.userInfo?.username).toBe('system:serviceaccount:default:default');
    });

  it('rotate a large log', async () => {
    const { log } = await pods.run('chatty', node(`console.log(('x'.repeat(9999) + '\\n').repeat(1100) + 'last')`));
    expect(log.slice(-6)).toBe('\nlast\n');
    expect(log.length).toBeLessThan(1e6);
  });

  it('get real time to terminate while the clock advances, and SIGKILL after the grace period', async () => {
    await pods.start('slow', { args: [`trap 'sleep 0.3; echo saved >"$OUT/saved"; exit' TERM; ${idle}`] });
    const pid = await pods.start('deaf', { args: [`trap '' TERM; ${idle}`] }, { terminationGracePeriodSeconds: 1 });
    for (const name of ['slow', 'deaf']) await pods.cluster.api.delete(Pod, key(name));
    await pods.cluster.clock.advance('40s');
    await Promise.all([pods.gone('slow'), pods.gone('deaf')]);
    expect(pods.read('saved')).toBe('saved\n');
    expect(isAlive(pid)).toBe(false);
  });
});
