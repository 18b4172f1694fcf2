/**
 * @needs kubectl, slirp4netns, newuidmap, setpriv
 * @ordered
 */
import { existsSync, readdirSync, readFileSync, watch } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { eventually } from '../../support/eventually.ts';
import { succeeded } from '../../support/orrery-command.ts';
import { retried } from '../../support/test-machine.ts';
import { claim, RootlessMachine } from './rootless-machine.ts';

jest.setTimeout(300_000);

const machine = new RootlessMachine();
const orrery = async (...args: string[]) => succeeded(await machine.orrery(...args));
const field = (object: string, path: string) => machine.kubectl('get', object, `-o=jsonpath={${path}}`);
const inside = (path: string) => machine.hostPath(join(machine.data, path));
const readNotes = 'echo $(cat /claim/own/note /scratch/note /node/note)';
const writeNotes = (text: string) => `echo ${text} | tee /claim/own/note /scratch/note /node/note`;
/** It appends to two volumes in turn, and notes at its start by how much they differ. */
const writer = `touch /claim/log /scratch/log; echo $(($(wc -l < /claim/log) - $(wc -l < /scratch/log))) > /tmp/lead
while :; do while [ -e /tmp/busy ]; do echo >> /claim/log; echo >> /scratch/log; usleep 200; done; sleep 0.1; done`;

/** Kills the cluster as soon as a file appears in a directory of its data. */
async function killedAt(directory: string, file: RegExp, ...command: string[]): Promise<void> {
  const { init } = JSON.parse(readFileSync(inside('run/processes.json'), 'utf8'));
  const watcher = watch(inside(directory), (_, name) => {
    if (!file.test(name ?? '')) return;
    watcher.close();
    process.kill(init.processId, 'SIGKILL');
  });
  expect((await machine.orrery(...command)).exitCode).toBe(1);
}

const hasNotes = (text: string) =>
  eventually(`the notes say ${text}`, async () => (await machine.inPod('db', readNotes)) === `${text} ${text} ${text}`);

beforeAll(async () => {
  await machine.start();
  await machine.up('--bus=memory', '--control-api=on');
  const volumes = [
    { name: 'claim', persistentVolumeClaim: { claimName: 'data' } },
    { name: 'scratch', emptyDir: {} },
    { name: 'node', hostPath: { path: '/srv/orrery-test', type: 'DirectoryOrCreate' } },
  ];
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  const livenessProbe = { exec: { command: ['true'] }, failureThreshold: 1, timeoutSeconds: 20 };
  await machine.apply(claim('data'), machine.pod('db', writer, { volumes }, { volumeMounts, livenessProbe }));
  await machine.ready('db');
});
afterAll(() => machine.remove());

describe('a snapshot with volumes', () => {
  it('is saved without a restart, and the writers go on', async () => {
    await machine.inPod(
      'db',
      `mkdir -m 700 /claim/own; ${writeNotes('saved')}; chown -R 999:998 /claim/own; : > /tmp/busy; ${retried('[ -s /claim/log ]')}`,
    );
    expect(await orrery('snapshot', 'save', 'filled', '--volumes')).toContain('and the volumes');
    await machine.inPod('db', `: > /claim/log; ${retried('[ -s /claim/log ]')}; rm /tmp/busy`);
    expect(await field('pod/db', '..restartCount')).toBe('0');
  });

  it('brings back a deleted claim with its owners, and all volumes from one moment', async () => {
    await machine.inPod('db', writeNotes('damaged'));
    await machine.kubectl('delete', 'pod/db', 'pvc/data');
    await orrery('snapshot', 'restore', 'filled');
    expect(
      await machine.inPod('db', `${readNotes}; stat -c %u:%g:%a /claim/own; ${retried('grep . /tmp/lead')}`),
    ).toMatch(/^saved saved saved\n999:998:700\n[01]$/);
  });

  it('is forked into a real cluster with its own data, CA and DNS, which pulls nothing [long]', async () => {
    machine.registry.requests.length = 0;
    const { kubeconfig } = JSON.parse(await orrery('fork', 'copy', '--volumes', '--json'));
    const inFork = (script: string) =>
      machine.kubectl('--kubeconfig', kubeconfig, 'exec', 'db', '--', 'sh', '-ec', script);
    expect(await inFork(`${readNotes}; ${writeNotes('forked')}`)).toBe('saved saved saved\nforked');
    expect(await machine.inPod('db', readNotes)).toBe('saved saved saved');
    expect(readFileSync(kubeconfig, 'utf8')).toContain(
      await inFork('base64 -w0 /var/run/secrets/kubernetes.io/serviceaccount/ca.crt'),
    );
    expect(await inFork('nslookup -type=a kubernetes.default.svc.cluster.local')).toMatch(/10\.96\.0\.1$/m);
    expect(machine.registry.requests).toEqual([]);
    expect(readdirSync(inside('nodes/.saved-volumes'))).toHaveLength(1);
    await machine.shell('orrery down copy --remove');
  });

  it('stays whole when the save that replaces it is killed [long]', async () => {
    await machine.inPod('db', writeNotes('later'));
    await killedAt('nodes/.saved-volumes', /^filled_/, 'snapshot', 'save', 'filled', '--volumes', '--force');
    await machine.up();
    await hasNotes('later');
    expect(readdirSync(inside('nodes/.saved-volumes'))).toHaveLength(1);
    await orrery('snapshot', 'restore', 'filled');
    await hasNotes('saved');
  });

  it.each([
    ['at its commit', '', /^restoring\.snapshot$/],
    ['between two directories', 'nodes/node-1/pods/plugins/local.orrery.dev', /^volumes$/],
  ])('is restored by the next start after a kill %s [long]', async (_, directory, file) => {
    await machine.inPod('db', writeNotes('later'));
    await killedAt(directory, file, 'snapshot', 'restore', 'filled');
    expect((await machine.orrery('up')).stderr).toContain('a restore was interrupted');
    await hasNotes('saved');
  });

  it('is deleted with its files, and one without volumes says so', async () => {
    await orrery('snapshot', 'delete', 'filled');
    expect(readdirSync(inside('nodes/.saved-volumes'))).toEqual([]);
    expect(existsSync(inside('nodes/.staged-volumes'))).toBe(false);
    expect((await machine.orrery('snapshot', 'save', 'plain')).stderr).toContain('--volumes includes it');
    expect((await machine.orrery('fork', 'copy', '--snapshot=plain', '--volumes')).stderr).toContain(
      'saved without --volumes',
    );
  });
});

it('an advance fires CronJobs, deadlines and tolerations, while programs and their probes keep real time [long]', async () => {
  const minute = (new Date().getUTCMinutes() + 20) % 60;
  const template = { spec: machine.pod('', 'date +%s', { restartPolicy: 'Never' }).spec };
  await machine.apply(machine.pod('limited', 'exec sleep 600', { activeDeadlineSeconds: 1200 }), {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name: 'hourly' },
    spec: {
      schedule: `${minute} * * * *`,
      timeZone: 'UTC',
      jobTemplate: { spec: { template } },
    },
  });
  await machine.ready('limited');
  const restarts = await field('pod/db', '..restartCount');
  const readySince = () => field('node/node-1', '.status.conditions[?(@.type=="Ready")].lastTransitionTime');
  const since = await readySince();

  await orrery('time', 'advance', '35m');

  await machine.kubectl('wait', 'job', '--all', '--for=condition=Complete', '--timeout=60s');
  expect(Math.abs(Number(await machine.kubectl('logs', '-l=job-name')) - Date.now() / 1000)).toBeLessThan(600);
  expect(await field('pod/limited', '.status.reason')).toBe('DeadlineExceeded');
  expect(await field('pod/db', '..restartCount')).toBe(restarts);
  expect(await readySince()).toBe(since);
  const { metadata, status } = JSON.parse(await machine.kubectl('get', 'pod', '-l=job-name', '-o=json')).items[0];
  expect(
    Date.parse(status.containerStatuses[0].state.terminated.startedAt) - Date.parse(metadata.creationTimestamp),
  ).toBeLessThan(60_000);

  await machine.kubectl(
    'patch',
    'pod/db',
    '--type=json',
    '-p',
    JSON.stringify([
      {
        op: 'add',
        path: '/spec/tolerations/-',
        value: { key: 'drained', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 900 },
      },
    ]),
  );
  await machine.kubectl('taint', 'node', 'node-1', 'drained:NoExecute');
  await orrery('time', 'advance', '10m');
  const before = await machine.kubectl('get', 'pods', '-o=name');
  await orrery('time', 'advance', '10m');
  await machine.kubectl('taint', 'node', 'node-1', 'drained:NoExecute-');
  expect([before, await machine.kubectl('get', 'pods', '-o=name')]).toEqual(['pod/db', '']);
});

describe('an advance with --wait-for-jobs', () => {
  const job = (script: string) => ({
    activeDeadlineSeconds: 300,
    template: { spec: machine.pod('', script, { restartPolicy: 'Never' }).spec },
  });

  it('lets each Job of a CronJob finish before its deadline [long]', async () => {
    await machine.kubectl('delete', 'cronjob/hourly');
    const spec = { schedule: '*/10 * * * *', jobTemplate: { spec: job('sleep 2') } };
    await machine.apply({ apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'busy' }, spec });
    await orrery('time', 'advance', '21m', '--wait-for-jobs');
    const phases = await machine.kubectl('get', 'pods', '-l=job-name', '-o=jsonpath={..phase}');
    await machine.kubectl('delete', 'cronjob/busy');
    expect(phases).toMatch(/^Succeeded Succeeded( Succeeded)?$/);
  });

  it('fails with the name of a Job that outlasts the timeout, and has skipped none of its time [long]', async () => {
    await machine.apply({
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: 'endless' },
      spec: job('exec sleep 600'),
    });
    const { exitCode, stderr } = await machine.orrery('time', 'advance', '1h', '--wait-for-jobs', '--timeout=3s');
    expect(stderr).toContain('timed out after 3s waiting for the Job default/endless to finish');
    expect([exitCode, await field('job/endless', '.status.active')]).toEqual([1, '1']);
    await machine.kubectl('delete', 'job/endless');
  });
});

describe('a local binary', () => {
  const build = (version: string) =>
    machine.shell(`printf '#!/bin/sh\\necho ${version} "$@" $MODE; exec sleep 600\\n' > httpd; chmod 700 httpd`);
  const logs = (pod: string, text: string) =>
    eventually(`${pod} logs ${text}`, async () => (await machine.kubectl('logs', pod)).includes(text));

  it("replaces the image's program of its name and no other, and restarts when it is rebuilt [long]", async () => {
    await build('first');
    await orrery('up', '--run', `${machine.image()}=./httpd mapped`, '--run-env', 'MODE=test');
    await machine.apply(
      machine.pod('app', '', { securityContext: { runAsUser: 1000 } }, { command: ['httpd', 'own'] }),
    );
    await logs('app', 'first mapped own test');
    expect(await machine.inPod('app', 'id -u')).toBe('1000');
    await build('second');
    await logs('app', 'second mapped own test');
  });

  it('gets an empty root where the image was never built, and an error if it needs more [long]', async () => {
    const [whole, linked] = [machine.image('static'), machine.image('dynamic')];
    await machine.shell('cp /bin/busybox ls');
    await orrery('up', '--run', `${whole}=./ls`, '--run', `${linked}=/bin/ls`);
    const unbuilt = (name: string, image: string) =>
      machine.pod(
        name,
        '',
        { restartPolicy: 'Never', securityContext: { runAsNonRoot: true } },
        { image, command: undefined, imagePullPolicy: 'Never' },
      );
    await machine.apply(unbuilt('static', whole), unbuilt('dynamic', linked));
    await logs('static', 'dev\netc\nls\nproc');
    await logs('static', 'its root is empty');
    await eventually('the loader is named', async () =>
      /needs \S*ld-\S+, which the image lacks/.test(await field('pod/dynamic', '..waiting.message')),
    );
  });
});

it('lets the user delete a data directory, also after rm has failed halfway', async () => {
  await orrery('down');
  expect((await machine.run(['rm', '-rf', machine.data])).stderr).toContain('Permission denied');
  await orrery('down', '--remove');
  succeeded(await machine.run(['rm', '-r', machine.data]));
});
