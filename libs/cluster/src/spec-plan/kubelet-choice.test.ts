import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { kubeletChoice } from './kubelet-choice.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-kubelet-config-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(content: string | Buffer) {
  const kubeletConfig = join(folder, 'kubelet.yaml');
  writeFileSync(kubeletConfig, content);
  return kubeletChoice({ kubeletConfig }).kubeletConfiguration;
}

describe('--kubelet-config', () => {
  it.each<[string, string | Buffer, object]>([
    ['a document marker at the end', 'maxPods: 30\n---\n', { maxPods: 30 }],
    ['UTF-16 with CRLF', Buffer.from('\uFEFFmaxPods: 30\r\n', 'utf16le'), { maxPods: 30 }],
    ['the booleans of YAML 1.1', 'serializeImagePulls: no', { serializeImagePulls: false }],
    [
      'merge keys',
      '<<: {maxPods: 30}\nsystemReserved: &r {cpu: 100m}\nkubeReserved: {<<: *r, memory: 1Gi}',
      { maxPods: 30, systemReserved: { cpu: '100m' }, kubeReserved: { cpu: '100m', memory: '1Gi' } },
    ],
    [
      'paths relative to the file',
      'staticPodPath: manifests\nimageCredentialProviderConfig: ./p.yaml\nimageCredentialProviderBinDir: /opt',
      {
        staticPodPath: join(folder, 'manifests'),
        imageCredentialProviderConfig: join(folder, 'p.yaml'),
        imageCredentialProviderBinDir: '/opt',
      },
    ],
    ['a huge number in a field without effect', 'other: 9223372036854775807', { other: 2 ** 63 }],
  ])('reads %s', (_form, content, expected) => {
    expect(read(content)).toEqual(expected);
  });

  it.each([
    [
      'kind: InitConfiguration\n---\nkind: KubeletConfiguration',
      'must be a KubeletConfiguration, not "InitConfiguration"',
    ],
    ['maxPods: 1\nmaxPods: 2', 'line 2: maxPods is given twice'],
    ['maxPods: [', 'kubelet.yaml: yaml: line 1'],
    ['# nothing', 'contains no KubeletConfiguration'],
  ])('rejects %j', (content, message) => {
    expect(() => read(content)).toThrow(message);
  });
});
