/**
 * @needs linux, kubectl
 * @ordered
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';

const user = new User();
const named = '--name=dev';
const encryption = `kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources: [{resources: [secrets], providers: [{aesgcm: {keys: [{name: a, secret: "${Buffer.alloc(32).toString('base64')}"}]}}]}]
`;
const replicas = ['kubectl', 'get', 'deployment', 'web', '-o', 'jsonpath={.spec.replicas}'];
/** The revision before `web` was scaled from 1 to 2. */
let before: string;

const outcomeOf = (...args: string[]) => user.start(orreryScript, ...args).ended;
const leftovers = () => readdirSync(user.home).filter((name) => name.startsWith('orrery-at-'));

beforeAll(async () => {
  writeFileSync(join(user.home, 'keys.yaml'), encryption);
  await user.orrery('up', 'dev', '--bus=memory', '--kubeconfig-merge', '--encryption-provider-config=keys.yaml');
  await user.run('kubectl', 'create', 'deployment', 'web', '--image=web');
  const secret = ['secret', 'generic', 'key', '--from-literal=word=sesame', '-ojsonpath={.metadata.resourceVersion}'];
  before = await user.run('kubectl', 'create', ...secret);
  await user.run('kubectl', 'scale', 'deployment', 'web', '--replicas=2');
});
afterAll(() => user.leave());

describe('a running cluster', () => {
  it('is read by kubectl as it was, decrypted, and nothing is left behind', async () => {
    const output = await user.orrery(
      'at',
      before,
      named,
      '--',
      'sh',
      '-c',
      `${replicas.join(' ')}; kubectl get secret key -oyaml`,
    );
    expect(output).toMatch(new RegExp(`^1apiVersion.*word: ${btoa('sesame')}`, 's'));
    expect(leftovers()).toEqual([]);
    expect(readdirSync(join(user.home, '.kube/cache/discovery'))).toHaveLength(1);
  });

  it("passes on the client's exit code, and signals to it [long]", async () => {
    const script = 'trap "exit 7" TERM; echo started; while :; do sleep 0.05; done';
    const running = user.start(orreryScript, 'at', 'now', named, '--', 'sh', '-c', script);
    await running.prints(/started/);
    expect((await running.stop('SIGTERM')).exitCode).toBe(7);
    expect(leftovers()).toEqual([]);
  });

  it('is served until Ctrl-C without a command [long]', async () => {
    const running = user.start(orreryScript, 'at', before, named, '--json');
    const { revision, kubeconfig } = JSON.parse(await running.prints(/\{.*\}\n/));
    expect(revision).toBe(Number(before));
    expect(await user.run('kubectl', '--kubeconfig', kubeconfig, ...replicas.slice(1))).toBe('1');
    expect((await running.stop('SIGINT')).exitCode).toBe(0);
    expect(existsSync(kubeconfig)).toBe(false);
  });

  it("prints the newest write, with users' text escaped", async () => {
    await user.run('kubectl', 'annotate', 'deployment', 'web', 'note=\u001b[2J\u009b\u202e');
    const changes = await user.orrery('diff', before, '-n', 'default', '--kind', 'deploy', named);
    expect(changes).toContain('    spec.replicas: 1 → 2\n');
    expect(changes).toContain(String.raw`note: (none) → "\u001b[2J\u009b\u202e"`);
  });

  it('says what is wrong with an object, and lists the problems now and in the past', async () => {
    await user.run(
      'kubectl',
      'run',
      'job',
      '--image=a',
      '--restart=Never',
      '--command',
      '--',
      'sh',
      '-c',
      'echo "no \u202edatabase"; exit 3',
    );
    await user.run('kubectl', 'wait', 'pod/job', '--for=jsonpath={.status.phase}=Failed');
    const [sentence, ...rest] = (await user.orrery('why', 'pod', 'job', named)).split('\n');
    expect(sentence).toMatch(/^Pod job .*code 3.*"no [^\u202e]*database"/);
    expect(rest.join('\n')).toContain('"exitCode":3');
    expect(await user.orrery('why', '-n', 'default', named)).toContain(`default: ${sentence}\n`);
    const failOn = '--fail-on=problems,suspects';
    expect(JSON.parse(await user.orrery('why', '--at', before, '--json', failOn, named))).toMatchObject({
      problems: [],
      suspects: [],
    });
    expect(await user.start('sh', '-c', `"$ORRERY" why ${failOn} ${named}`).ended).toMatchObject({
      exitCode: 1,
      stderr: '',
    });
  });

  it('has its history while the API server is down', async () => {
    await user.orrery('stop', 'apiserver-1', named);
    const { steps } = JSON.parse(await user.orrery('why', 'deploy/web', 'spec.replicas', named, '--json'));
    expect(steps).toMatchObject([{ cause: { user: 'kubernetes-admin', subresource: 'scale' } }]);
    await user.orrery('recording', 'save', 'run.orrery', named);
    await user.orrery('start', 'apiserver-1', named);
  });

  it('says so when the recorder is down [long]', async () => {
    await user.orrery('stop', 'recorder-1', named);
    const { exitCode, stderr } = await outcomeOf('diff', '1s', named);
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/the recorder is not running.*orrery start recorder-1\n.*--file \S+recorder-1\n$/);
  });
});

describe('without a running cluster', () => {
  beforeAll(() => user.orrery('down', named));

  it('reads the data directory', async () => {
    expect(await user.orrery('why', 'deploy/web', 'spec.replicas', named)).toMatch(
      /● \S+ #\d+ kubernetes-admin \(kubectl\S+\) scaled Deployment default\/web\n +spec.replicas: 1 → 2\n/,
    );
  });

  it('reads a saved recording, in which encrypted objects stay encrypted', async () => {
    const script = `${replicas.join(' ')}; kubectl get secrets`;
    const outcome = await outcomeOf('at', before, '--file=run.orrery', '--', 'sh', '-c', script);
    expect(outcome).toMatchObject({ exitCode: 1, stdout: '1', stderr: expect.stringContaining('is encrypted') });
  });

  it('lists the problems of a recording', async () => {
    expect(await user.orrery('why', '--file=run.orrery')).toMatch(/Pod job .*code 3.*not checked: secrets/s);
  });

  it('begins a diff at the start of a shorter recording, and says so [long]', async () => {
    const { stdout, stderr } = await outcomeOf('diff', '1h', '--file=run.orrery');
    expect(stdout).toContain('+ deployments.apps default/web\n');
    expect(stderr).toContain('comparing from its start, revision 1 ');
  });

  it.each([
    ['at 1h --file=run.orrery', 1, /is before the recording, which covers revision 1 /],
    ['why pod jbo --file=run.orrery', 1, /default\/jbo is not in the recording/],
    ['why -n typo --file=run.orrery', 1, /there is no namespace "typo"/],
    ['why pod/job spec status --file=run.orrery', 2, /at most one field/],
    ['diff soon --file=run.orrery', 1, /"soon" is not a point in time: use a revision/],
    ['diff start --file=cut.orrery', 1, /cut.orrery .*truncated/],
    ['diff start --file=keys.yaml', 1, /keys.yaml is not an Orrery recording/],
    ['diff start --name=other', 1, /there is no cluster in /],
    ['diff start --file=run.orrery --name=dev', 2, /choose either/],
    ['recording save typo/run --file=run.orrery', 2, /there is no directory typo/],
    ['at now --file=run.orrery -- no-such-client', 127, /cannot run no-such-client: command not found/],
  ])('orrery %s fails with one line [3 of mistakes]', async (args, code, message) => {
    writeFileSync(join(user.home, 'cut.orrery'), readFileSync(join(user.home, 'run.orrery')).subarray(0, -100));
    const { exitCode, stdout, stderr } = await outcomeOf(...args.split(' '));
    expect({ exitCode, stdout }).toEqual({ exitCode: code, stdout: '' });
    expect(stderr).toMatch(/^orrery: [^\n]*\n$/);
    expect(stderr).toMatch(message);
  });
});
