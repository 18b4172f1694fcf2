/** @needs kubectl */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { parse, parseAllDocuments } from 'yaml';
import { share } from '../../tools/test/variations.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';

/** Objects by kind and name, without what only one of the tools adds: the hash of a Secret, as a name's end or as an annotation. */
function rendered(command: string, ...args: string[]): Record<string, unknown> {
  const text = execFileSync(command, args, { encoding: 'utf8', maxBuffer: 1 << 24 })
    .replace(/(ame: [a-z-]+)-[bcdfghkmt24-9]{10}$/gm, '$1')
    .replace(/ +annotations:\n +checksum\/config: .*\n/g, '');
  const objects = parseAllDocuments(text).flatMap((document) => document.toJS() ?? []);
  for (const { metadata, data = {} } of objects) {
    delete metadata.namespace;
    for (const name of Object.keys(data)) data[name] = Buffer.from(data[name], 'base64').toString();
  }
  return Object.fromEntries(objects.map((object) => [`${object.kind}/${object.metadata.name}`, object]));
}

const shapes: [topology: string, containers: string, members: number][] = [
  ['ha', 'runc', 3],
  ['dev', 'simulated', 1],
];
const chosen = share(shapes, 1);

describe.each(chosen)('a deployment with --topology %s --containers %s', (topology, containers, members) => {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-deployment-'));
  const kustomized = (path: string) => rendered(kubectlPath(), 'kustomize', join(folder, path));
  let whole: Record<string, unknown>;

  beforeAll(() => {
    const flags = [`--topology=${topology}`, `--containers=${containers}`, '--nodes=2', '--namespace=no'];
    const places = ['--registry=registry.example:5000/team', '--node-folder=/srv/the #1 {{ nodes }}'];
    const service = '--service=examples/own-service/tickets.mjs';
    execFileSync(process.execPath, ['tools/deploy/deployment.ts', folder, ...flags, ...places, service]);
    whole = kustomized('.');
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('is the sum of its parts [long]', () => {
    const parts = Object.keys(parse(readFileSync(join(folder, 'values.yaml'), 'utf8')).components);
    expect(Object.assign({}, ...parts.map(kustomized))).toEqual(whole);
    const containers = [{ image: expect.stringMatching(/^registry\.example:5000\/team\/storage:/) }];
    expect(whole['StatefulSet/storage']).toMatchObject({
      spec: { replicas: members, template: { spec: { containers } } },
    });
    expect(Object.keys(whole).filter((key) => key.startsWith('ServiceMonitor/'))).toEqual([]);
  });

  it("runs the user's service from an image of its own, with its NATS user and API permissions", () => {
    const read = (path: string) => readFileSync(join(folder, path), 'utf8');
    const { image } = parse(read('compose.yaml')).services['tickets-1'];
    expect(image).toMatch(/^registry\.example:5000\/team\/tickets:[\d.]+-[\da-f]{12}$/);
    expect(whole['StatefulSet/tickets']).toMatchObject({ spec: { template: { spec: { containers: [{ image }] } } } });
    const { password } = JSON.parse(read('tickets/config/tickets.live.json'));
    expect(read(`${topology === 'ha' ? 'nats-cluster' : 'nats'}/config/access.conf`)).toContain(password);
    expect(read('apiserver/config/apiserver.live.json')).toContain('"operator:tickets"');
    expect(read('dashboard/config/dashboard.json')).toContain('"tickets-1"');
  });

  it('has a monitor for NATS and for each service [long]', () => {
    const programsIn = (objects: object, pattern: RegExp) =>
      new Set([...JSON.stringify(objects).matchAll(pattern)].map(([, program]) => program));
    const deployed = programsIn(whole, /"image":"registry\.example:5000\/team\/(?!node-host)([a-z-]+):/g);
    const monitors = kustomized('monitors');
    expect(deployed).toContain('nats');
    expect(programsIn(monitors, /"replacement":"([a-z-]+)","targetLabel":"orrery_service"/g)).toEqual(deployed);
    expect(JSON.stringify(monitors)).toContain('"image":"registry.example:5000/team/orrery:');
  });

  it('has a chart with the same objects [needs helm]', () => {
    const args = [
      'template',
      'inner',
      join(folder, 'chart'),
      `--values=${folder}/values.yaml`,
      '--kube-version=1.31.0',
    ];
    expect(rendered('helm', ...args)).toEqual(whole);
    expect(rendered('helm', ...args, '--set=serviceMonitors=true')).toEqual({ ...whole, ...kustomized('monitors') });
  });

  it("has a chart that takes a user's values, and rejects a misspelled one [needs helm]", () => {
    const withValues = (values: object) => {
      writeFileSync(join(folder, 'mine.json'), JSON.stringify(values));
      const files = ['values.yaml', 'mine.json'].map((file) => `--values=${join(folder, file)}`);
      return rendered('helm', 'template', 'inner', join(folder, 'chart'), ...files, '--kube-version=1.31.0');
    };
    const env = [{ name: 'ORRERY_SET_LOG_LEVEL', value: '{{ debug }}' }];
    const placement = {
      nodeSelector: { disk: 'ssd' },
      tolerations: [{ operator: 'Exists' }],
      priorityClassName: 'top',
    };
    const image = { repository: 'mine.example/store', tag: '7' };
    const storage = { ...placement, env, image, resources: { limits: { memory: '1Gi' } }, storageSize: '9Gi' };
    const imagePullSecrets = [{ name: 'login' }];
    const resources = { limits: { memory: '1Gi' }, requests: { cpu: '50m', memory: '128Mi' } };
    const containers = [{ image: 'mine.example/store:7', env, resources }];
    expect(
      withValues({ imagePullSecrets, storageClassName: 'fast', components: { storage } })['StatefulSet/storage'],
    ).toMatchObject({
      spec: {
        template: { spec: { ...placement, imagePullSecrets, containers } },
        volumeClaimTemplates: [{ spec: { storageClassName: 'fast', resources: { requests: { storage: '9Gi' } } } }],
      },
    });
    expect(() => withValues({ components: { storage: { replica: 3 } } })).toThrow(/replica/);
  });
});
