/** @needs kubectl */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';

const experiment = (name: string, fault = 'clock') => `apiVersion: chaos.orrery.local/v1
kind: Experiment
metadata: {name: ${name}}
spec:
  question: ${name}?
  faults: [{kind: ${fault}, service: scheduler, offset: 1s, duration: 100ms}]
  probes: [{kind: writes}]
  interval: 100ms
`;

describe('files as Windows PowerShell saves them', () => {
  const user = new User();
  const kubectl = (...args: string[]) => user.run('kubectl', '--kubeconfig=data/kubeconfig', ...args);
  const chaos = (...args: string[]) => user.start(orreryScript, 'chaos', 'run', ...args, '--data=data', '--json').ended;

  function save(file: string, text: string): void {
    writeFileSync(join(user.home, file), `\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le');
  }

  beforeAll(async () => {
    mkdirSync(join(user.home, 'node/manifests'), { recursive: true });
    save('tokens.csv', 'made-up-token,zoë,1001,readers\n');
    save('policy.jsonl', '{"user": "zoë", "readonly": true}\n');
    save('node/providers.yaml', 'kind: CredentialProviderConfig\nproviders: []\n---\n');
    save(
      'node/kubelet.yaml',
      'staticPodPath: manifests\nimageCredentialProviderConfig: providers.yaml\nimageCredentialProviderBinDir: .\n---\n',
    );
    save(
      'node/manifests/beacon.yaml',
      'apiVersion: v1\nkind: Pod\nmetadata: {name: beacon}\nspec: {containers: [{name: beacon, image: beacon}]}\n',
    );
    const files = [
      '--token-auth-file=tokens.csv',
      '--authorization-policy-file=policy.jsonl',
      '--kubelet-config=node/kubelet.yaml',
    ];
    await user.orrery('up', '--data=data', '--bus=memory', '--port=0', ...files);
  });
  afterAll(async () => {
    await user.orrery('down', '--data=data');
    await user.leave();
  });

  it('authenticate and authorize the user of a token file', async () => {
    await kubectl('config', 'set-credentials', 'token', '--token=made-up-token');
    expect(await kubectl('--user=token', 'auth', 'whoami')).toMatch(/Username +zoë/);
    expect(await kubectl('--user=token', 'auth', 'can-i', 'list', 'pods')).toBe('yes\n');
  });

  it('start a static pod', async () => {
    const pods = user.start('kubectl', '--kubeconfig=data/kubeconfig', 'get', 'pods', '--watch');
    expect(await pods.prints(/beacon-node-1 .*Running/)).toContain('1/1');
  });

  it('run every Experiment of a file', async () => {
    const list = `kind: List\nitems:\n- ${experiment('second').replaceAll('\n', '\n  ')}\n`;
    save('two.yaml', `---\n${experiment('first')}---\n# none\n---\n${list}`);
    const { stdout, exitCode } = await chaos('two.yaml');
    const results = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(results).toMatchObject([
      { question: 'first?', verdict: 'Passed' },
      { question: 'second?', verdict: 'Passed' },
    ]);
    expect(exitCode).toBe(0);
    expect((await chaos('two.yaml', '--report=report.html')).stderr).toContain('--report takes one Experiment');
  });

  it('run none where a later Experiment is invalid', async () => {
    save('wrong.yaml', `${experiment('first')}---\n${experiment('second', 'nonsense')}`);
    expect(await chaos('wrong.yaml')).toMatchObject({
      exitCode: 2,
      stdout: '',
      stderr: expect.stringContaining('wrong.yaml, object 2:'),
    });
  });

  it('are told from a token file in another encoding, which is rejected', async () => {
    writeFileSync(join(user.home, 'latin1.csv'), 'made-up-token,zoë,1001\n', 'latin1');
    const up = user.start(
      orreryScript,
      'up',
      '--data=other',
      '--bus=memory',
      '--port=0',
      '--token-auth-file=latin1.csv',
    );
    expect((await up.ended).stderr).toContain('latin1.csv is neither UTF-8 nor UTF-16');
  });
});
