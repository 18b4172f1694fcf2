/** @needs linux */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { User } from '../support/command-user.ts';
import { repository } from '../support/orrery-command.ts';

const user = new User();
afterAll(() => user.leave());

const check = (line: string) => user.start('sh', '-c', `"$ORRERY" check ${line}`).ended;
const write = (name: string, object: object) => writeFileSync(join(user.home, name), JSON.stringify(object));

it('prints the table that the guide shows, and exits with 1', async () => {
  copyFileSync(join(repository, 'test/cli/testdata/version-dependent.yaml'), join(user.home, 'app.yaml'));
  const guide = readFileSync(join(repository, 'docs/guides/versions.md'), 'utf8');
  const [, shown = ''] = /^(OBJECT .*?)```/ms.exec(guide) ?? [];
  const [head = '', tail = ''] = shown.split('…\n');
  const { exitCode, stdout } = await check('app.yaml');
  expect([exitCode, stdout.slice(0, head.length), stdout.slice(-tail.length)]).toEqual([1, head, tail]);
});

it("judges a directory's manifests and names its other files, but not a manifest with a mistake", async () => {
  mkdirSync(join(user.home, 'repository'));
  write('repository/app.json', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'Wrong' } });
  write('repository/values.yaml', { image: { kind: 'slim' } });
  writeFileSync(join(user.home, 'repository/tsconfig.json'), '{\n  // a comment: [\n}');
  const line = 'repository --kubernetes-version 1.35';
  const { exitCode, stdout, stderr } = await check(line);
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining('Wrong')]);
  expect(stderr.match(/\w+\.\w+(?= is no manifest)/g)).toEqual(['tsconfig.json', 'values.yaml']);
  writeFileSync(join(user.home, 'repository/more.yaml'), 'apiVersion: v1\nkind: [');
  expect(await check(line)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('more.yaml') });
});

it('reads standard input, prints JSON, and fails on every verdict unless some are chosen [long]', async () => {
  write('old.json', { apiVersion: 'v1', kind: 'Endpoints', metadata: { name: 'old' } });
  const { exitCode, stdout, stderr } = await check('- --kubernetes-version 1.35,1.37 --json < old.json');
  const findings = [{ verdict: 'deprecated', versions: ['1.35', '1.37'] }];
  expect([exitCode, JSON.parse(stdout)]).toMatchObject([1, { objects: [{ name: 'old', findings }] }]);
  expect((await check(`old.json --kubernetes-version 1.35 ${/--fail-on \S+/.exec(stderr)}`)).exitCode).toBe(0);
});

it.each([
  [
    'server-side apply rejects',
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'a' },
      spec: { containers: [{ name: 'a', image: 'a', env: [{ name: 'A' }, { name: 'A' }] }] },
    },
  ],
  ['the input has no CRD', { apiVersion: 'example.com/v1', kind: 'Note', metadata: { name: 'a' } }],
])('fails where %s, also into a closed pipe [1 of failures]', async (message, object) => {
  write('one.json', object);
  const line = 'one.json --kubernetes-version 1.35';
  expect(await check(line)).toMatchObject({ exitCode: 1, stdout: expect.stringContaining(message) });
  const piped = await user.start('sh', '-c', `{ "$ORRERY" check ${line} 2>&1; echo $? >&2; } | true`).ended;
  expect(piped.stderr).toBe('1\n');
});

it('applies --runtime-config to the versions that have the API [long]', async () => {
  const spec = { cidrs: ['10.200.0.0/24'] };
  write('beta.json', {
    apiVersion: 'networking.k8s.io/v1beta1',
    kind: 'ServiceCIDR',
    metadata: { name: 'more' },
    spec,
  });
  const { stdout } = await check(
    'beta.json --kubernetes-version 1.36,1.37 --runtime-config networking.k8s.io/v1beta1=true',
  );
  expect(stdout).toMatch(/deprecated +rejected\n.*is not served after 1.36; use networking.k8s.io\/v1 /s);
});

it('rejects a node port out of range, which a dry run accepts [long]', async () => {
  const spec = { type: 'NodePort', ports: [{ port: 80, nodePort: 8080 }] };
  write('port.json', { apiVersion: 'v1', kind: 'Service', metadata: { name: 'shop' }, spec });
  expect((await check('port.json --kubernetes-version 1.35')).stdout).toContain('not in the valid range');
});

it("warns of an object that is defined twice, and names Helm's templates [long]", async () => {
  const document = (file: string) =>
    `---\n# Source: shop/templates/${file}\napiVersion: v1\nkind: Secret\nmetadata: {name: a}\n`;
  writeFileSync(join(user.home, 'twice.yaml'), document('a.yaml') + document('b.yaml'));
  expect(await check('- --kubernetes-version 1.35 < twice.yaml')).toMatchObject({
    exitCode: 1,
    stdout: expect.stringMatching(
      /from shop\/templates\/b.yaml\)\n +warning on 1.35: also defined in .*templates\/a.yaml/,
    ),
  });
});

it('rejects each object whose name or type is missing or no string, and checks the others [long]', async () => {
  const secret = { apiVersion: 'v1', kind: 'Secret' };
  const items = [
    secret,
    { ...secret, metadata: { name: 7 } },
    { ...secret, metadata: { name: 'a', namespace: ['shop'] } },
    { kind: 'Secret', metadata: { name: 'b' } },
    { apiVersion: 'v1', metadata: { name: 'c' } },
    { ...secret, metadata: { name: 'd' }, colour: 'red' },
  ];
  write('defects.json', { kind: 'List', items });
  const { exitCode, stdout } = await check('defects.json --kubernetes-version 1.35');
  expect(stdout.match(/(?<=^ {2})\w+ on .*/gm)).toEqual([
    'rejected on 1.35: metadata.name not set',
    'rejected on 1.35: metadata.name must be a string, not a number: put it in quotes',
    'rejected on 1.35: metadata.namespace must be a string, not an array: put it in quotes',
    'rejected on 1.35: apiVersion not set',
    'rejected on 1.35: kind not set',
    'dropped on 1.35: unknown field "colour"',
  ]);
  expect(stdout).toContain('Secret (no name) (defects.json:1, document 1, items[0])');
  expect(exitCode).toBe(1);
});

it('prints no control character of the input', async () => {
  write('odd.json', { apiVersion: 'v1', kind: 'Pod\u001b[2J', metadata: { name: 'a\u001b[2J' } });
  const { stdout } = await check('odd.json --kubernetes-version 1.35');
  expect(stdout).toContain('1 rejected');
  expect(stdout).not.toContain('\u001b');
});

it.each([
  ['missing.yaml', 'missing.yaml: no such file'],
  ['. --set a=b', 'need a Helm chart'],
  ['- < /dev/null', 'no objects to check'],
  ['. --fail-on everything', '--fail-on must be rejected or'],
])('exits with 2 for %s [2 of mistakes]', async (line, message) => {
  expect(await check(line)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
});
