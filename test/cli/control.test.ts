/** @needs linux, kubectl */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { share } from '../../tools/test/variations.ts';
import { orreryScript, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { asList, foreignWorkloads, nodeName } from '../support/foreign-dump.ts';

jest.setTimeout(180_000);

const user = new User();
const up = [
  'up',
  'dev',
  '--bus=memory',
  '--kubeconfig-merge',
  '--start-time=2031-01-01T00:00:00Z',
  '--audit-policy=audit.json',
];
const dev = (...args: string[]) => user.orrery(...args, '--name=dev');
const kubectl = (...args: string[]) => user.run('kubectl', ...args);
const failure = async (...args: string[]) => (await user.start(orreryScript, ...args).ended).stderr;
const pods = [
  'get',
  'pods',
  '-ojsonpath={range .items[*]}{.metadata.uid} {.status.podIP} {.status.containerStatuses[0].containerID};{end}',
];
let savedPods: string;

beforeAll(async () => {
  const rules = [{ level: 'Metadata', resources: [{ group: 'control.orrery.dev' }] }];
  writeFileSync(
    join(user.home, 'audit.json'),
    JSON.stringify({ apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules }),
  );
  await user.orrery(...up);
  await kubectl('create', 'deployment', 'web', '--image=web', '--replicas=2');
  await dev('settle');
  savedPods = await kubectl(...pods);
  await dev('snapshot', 'save', 'base');
});
afterAll(() => user.leave());

describe('the control commands [ordered]', () => {
  it('advance the clock, as kubectl does, and a restore resets objects and time', async () => {
    await kubectl('create', 'cronjob', 'tick', '--image=tick', '--schedule=@every 5m', '--', 'true');
    await kubectl('delete', 'deployment', 'web');
    expect(await dev('time', 'pause')).toMatch(/^2031-01-01T00:0.* \(paused\)/);
    await dev('time', 'advance', '6m');
    expect(await dev('time', 'resume')).not.toContain('paused');
    await dev('time', 'pause');
    const advance = { apiVersion: 'control.orrery.dev/v1', kind: 'Advance', spec: { duration: '5m' } };
    writeFileSync(join(user.home, 'advance.json'), JSON.stringify(advance));
    await kubectl('create', '-f', 'advance.json');
    expect(await kubectl('get', 'jobs', '-ojsonpath={.items[*].status.succeeded}')).toBe('1 1');
    await kubectl('patch', 'clock', 'cluster', '--type=merge', '-p', '{"spec":{"paused":false}}');
    expect(await kubectl('get', 'clocks')).toMatch(/cluster +2031-01-01T00:1\S+ +false/);
    expect(await user.orrery('at', '1m', '--name=dev', '--', 'kubectl', 'get', 'cronjobs')).toContain('tick');

    expect(await dev('snapshot', 'restore', 'base')).toContain('2031-01-01T00:0');
    await dev('settle');
    expect(await kubectl('get', 'jobs,cronjobs', '-oname')).toBe('');
    expect(await kubectl(...pods)).toBe(savedPods);
  });

  it('are audited', async () => {
    const log = join(user.home, '.local/state/orrery/dev/services/apiserver-1/audit.log');
    await eventually('the snapshot is in the audit log', async () =>
      /"verb":"create".*"kubernetes-admin".*"resource":"snapshots"/.test(readFileSync(log, 'utf8')),
    );
  });

  it('are not served with --control-api off [long]', async () => {
    await user.orrery('up', 'plain', '--bus=memory', '--control-api=off');
    expect(await failure('settle', '--name=plain')).toContain('start it with --control-api on');
    await user.orrery('down', 'plain', '--remove');
  });

  it('fork the present and the past into independent clusters', async () => {
    const revision = await kubectl('create', 'configmap', 'marker', '-ojsonpath={.metadata.resourceVersion}');
    await kubectl('delete', 'configmap', 'marker');
    const moments = [
      ['then', ['--at', revision], 'configmap/marker'],
      ['now', [], ''],
    ] as const;
    for (const [name, flags, configMaps] of share(moments, 1)) {
      const inFork = `--kubeconfig=${JSON.parse(await dev('fork', name, ...flags, '--json')).kubeconfig}`;
      await user.orrery('settle', `--name=${name}`);
      expect(await kubectl(inFork, ...pods)).toBe(savedPods);
      expect((await kubectl(inFork, 'get', 'configmap', 'marker', '--ignore-not-found', '-oname')).trim()).toBe(
        configMaps,
      );
      await kubectl(inFork, 'delete', 'deployment', 'web');
      await user.orrery('down', name, '--remove');
    }
    expect(await kubectl(...pods)).toBe(savedPods);
  });

  it('fork a saved snapshot, with the add-ons of the original [long]', async () => {
    const inFork = `--kubeconfig=${JSON.parse(await dev('fork', 'saved', '--snapshot=base', '--json')).kubeconfig}`;
    await kubectl(inFork, 'create', 'service', 'loadbalancer', 'web', '--tcp=80');
    await user.orrery('settle', '--name=saved');
    expect(await kubectl(inFork, ...pods)).toBe(savedPods);
    expect(await kubectl(inFork, 'get', 'service', 'web', '-ojsonpath={.status.loadBalancer}')).toContain('10.243.1.');
    await user.orrery('down', 'saved', '--remove');
  });

  it('import a running cluster without writing to it [long]', async () => {
    await kubectl('create', 'secret', 'generic', 'login', '--from-literal=token=hunter2');
    await kubectl('create', 'clusterrole', 'reader', '--verb=list', '--resource=*.*');
    await kubectl('create', 'clusterrolebinding', 'reader', '--clusterrole=reader', '--user=reader');
    const config = JSON.parse(await kubectl('config', 'view', '--raw', '--minify', '-ojson'));
    config.users[0].user.as = 'reader';
    writeFileSync(join(user.home, 'reader.json'), JSON.stringify(config));

    const { kubeconfig, report } = JSON.parse(
      await user.orrery('import', 'copy', '--kubeconfig=reader.json', '--json'),
    );
    expect(report).toMatchObject({ nodes: 1, pods: 2, changes: { 'Secrets with placeholder values': 1 } });
    expect(report.changes['Secrets with placeholder values']).toBe(1);
    await user.orrery('settle', '--name=copy');
    expect(await kubectl(`--kubeconfig=${kubeconfig}`, ...pods)).toBe(savedPods);
    await user.orrery('down', 'copy', '--remove');
  });

  it('import a dump, which survives a restart and a fork, and reject a truncated one [long]', async () => {
    writeFileSync(join(user.home, 'dump.json'), asList(foreignWorkloads()));
    writeFileSync(join(user.home, 'cut.json'), asList(foreignWorkloads()).slice(0, 9000));
    expect(await failure('import', 'prod', 'cut.json')).toContain('cut.json, document 1: invalid or truncated JSON');
    expect(await user.orrery('import', 'prod', 'dump.json')).toMatch(
      /3 nodes and 11 pods\n(.*\n)*.*Secret placeholders/,
    );
    const inProd = ['--kubeconfig=.local/state/orrery/prod/kubeconfig', '-nshop'];
    expect(await kubectl(...inProd, 'logs', 'db-0')).toContain('simulated container db started');
    await expect(kubectl(...inProd, 'get', '--raw=/api/v1/namespaces/shop/pods/db-0/proxy/')).rejects.toThrow(
      /no route to host/,
    );

    await user.orrery('fork', 'what-if', '--name=prod');
    const inFork = ['--kubeconfig=.local/state/orrery/what-if/kubeconfig', '-nshop'];
    await user.orrery('settle', '--name=what-if');
    const before = (await user.orrery('time', 'now', '--name=what-if')).trim();
    await kubectl(...inFork, 'drain', nodeName(1), '--ignore-daemonsets');
    await user.orrery('settle', '--name=what-if');
    const onNode = ['get', 'pods', `--field-selector=spec.nodeName=${nodeName(1)}`, '-oname'];
    expect(await kubectl(...inFork, ...onNode)).toBe('pod/agent-1\n');
    expect(await user.orrery('diff', before, '--name=what-if')).toContain('- pods shop/web0-7d4b9c-1');
    await user.orrery('down', 'what-if', '--remove');

    await user.orrery('down', 'prod');
    await user.orrery('up', 'prod');
    expect((await kubectl(...inProd, ...onNode)).trim().split('\n')).toHaveLength(3);
    expect(await kubectl(...inProd, 'get', 'nodes', '-oname')).not.toContain('node-1');
    await user.orrery('down', 'prod', '--remove');
  });

  it('reject a damaged snapshot and a wrong duration, and change nothing', async () => {
    const folder = join(user.home, '.local/state/orrery/dev/snapshots');
    writeFileSync(join(folder, 'cut.snapshot'), readFileSync(join(folder, 'base.snapshot')).subarray(0, 5000));
    expect(await failure('snapshot', 'restore', 'cut', '--name=dev')).toContain('the snapshot "cut" is damaged');
    expect(await failure('fork', 'other', '--snapshot=cut', '--name=dev')).toContain('the snapshot "cut" is damaged');
    expect(await dev('snapshot', 'list')).toMatch(/base +\d+ +2031.*\ncut .*is damaged/);
    expect(await failure('time', 'advance', '--name=dev', '--', '-1h')).toContain('must be from 0s');
    expect(await kubectl(...pods)).toBe(savedPods);
  });

  it('inject a fault for one user agent [long]', async () => {
    const fault = user.start(
      orreryScript,
      'chaos',
      'inject',
      'api-conflict',
      'userAgent=kubectl/*',
      'duration=1h',
      '--name=dev',
    );
    await fault.prints(/begins/);
    const label = ['label', 'deployment', 'web', 'tier=front'];
    expect((await user.start('kubectl', ...label).ended).stderr).toContain('(Conflict)');
    await fault.stop();
    await kubectl(...label);
  });

  it('keep the advanced time over a restart [long]', async () => {
    await dev('time', 'advance', '10m');
    await dev('down');
    await user.orrery(...up);
    expect(await dev('time', 'now')).toMatch(/^2031-01-01T00:1/);
  });

  it('reset separate processes, and say why their clock cannot be changed [needs nats-server] [long]', async () => {
    const inApart = `--kubeconfig=${JSON.parse(await user.orrery('up', 'apart', '--processes', '--containers=simulated', '--json')).kubeconfig}`;
    const apart = (...args: string[]) => user.orrery(...args, '--name=apart');
    expect(await failure('time', 'advance', '1h', '--name=apart')).toContain('its services are separate processes');
    await kubectl(inApart, 'run', 'one', '--image=one');
    await apart('settle');
    const before = await kubectl(inApart, ...pods);
    await apart('snapshot', 'save', 'base');
    await kubectl(inApart, 'delete', 'pod', 'one');
    await apart('snapshot', 'restore', 'base');
    await apart('settle');
    expect(await kubectl(inApart, ...pods)).toBe(before);
  });
});
