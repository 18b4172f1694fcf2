import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { EncryptionConfigurationError } from './encryption-configuration.ts';
import { groupResourceText, parseGroupResource } from './group-resource.ts';
import { readEncryptionConfiguration } from './read-encryption-configuration.ts';

const secret = 'c2VjcmV0IGlzIHNlY3VyZQ==';
const head = 'kind: EncryptionConfiguration\napiVersion: apiserver.config.k8s.io/v1\n';
const whole = `${head}resources:
- resources: [secrets, '*.apps']
  providers:
  - aescbc:
      keys:
      - {name: key1, secret: ${secret}}
  - kms: {apiVersion: v2, name: vault, endpoint: unix:///run/kms.sock, timeout: 1m30s}
  - identity: {}
`;
const expected = {
  resources: [
    {
      resources: ['secrets', '*.apps'],
      providers: [
        { aescbc: { keys: [{ name: 'key1', secret }] } },
        { kms: { apiVersion: 'v2', name: 'vault', endpoint: 'unix:///run/kms.sock', timeout: 90_000 } },
        { identity: {} },
      ],
    },
  ],
};

const read = (source: string | Uint8Array, reload = false) =>
  readEncryptionConfiguration(Buffer.from(source), { path: '/etc/enc.yaml', reload });
/** One entry for `resources` with these providers. */
const entry = (providers: string, resources = 'secrets'): string =>
  `- resources: [${resources}]\n  providers: [${providers}]\n`;
const withEntries = (...entries: string[]): string => `${head}resources:\n${entries.join('')}`;
const kms = (fields: string): string => `kms: {apiVersion: v2, name: a, endpoint: unix:///a.sock, ${fields}}`;

describe('an encryption configuration file', () => {
  it.each([
    ['as upstream documents it', whole],
    ['with a byte order mark', `\uFEFF${whole}`],
    ['with Windows line ends', whole.replaceAll('\n', '\r\n')],
    ['in UTF-16', Buffer.from(`\uFEFF${whole}`, 'utf16le')],
    ['under the kind of an old documentation', whole.replace(head, 'kind: EncryptionConfig\napiVersion: v1\n')],
    [
      'as JSON',
      JSON.stringify({
        kind: 'EncryptionConfiguration',
        apiVersion: 'apiserver.config.k8s.io/v1',
        resources: [
          {
            resources: ['secrets', '*.apps'],
            providers: [
              { aescbc: { keys: [{ name: 'key1', secret }] } },
              { kms: { apiVersion: 'v2', name: 'vault', endpoint: 'unix:///run/kms.sock', timeout: '90s' } },
              { identity: {} },
            ],
          },
        ],
      }),
    ],
  ])('is read %s', (_spelling, source) => {
    expect(read(source)).toEqual(expected);
  });

  it('takes a secret over several lines, and has the defaults of plugins', () => {
    const lines = `aesgcm: {keys: [{name: a, secret: "c2VjcmV0IGlz\\nIHNlY3VyZQ==\\n"}]}`;
    const { resources } = read(withEntries(entry(`{${lines}}, {kms: {name: b, endpoint: unix:///b.sock}}`)));
    expect(resources[0]?.providers[1]).toEqual({
      kms: { apiVersion: 'v1', name: 'b', endpoint: 'unix:///b.sock', timeout: 3_000, cachesize: 1_000 },
    });
  });

  it.each([
    ['', 'encryption provider configuration file "/etc/enc.yaml" is empty'],
    ['resources: [', 'error decoding encryption provider configuration file "/etc/enc.yaml": error converting YAML'],
    ['just a text', 'the file holds no object'],
    ['resources: []', "Object 'Kind' is missing"],
    ['kind: EncryptionConfiguration', "Object 'apiVersion' is missing"],
    [
      'kind: EncryptionConfigurations\napiVersion: apiserver.config.k8s.io/v1',
      'no kind "EncryptionConfigurations" is registered for version "apiserver.config.k8s.io/v1"',
    ],
    [
      withEntries(entry(`{${kms('pandas: are the best')}}`)),
      'strict decoding error: unknown field "resources[0].providers[0].kms.pandas"',
    ],
    [
      `${withEntries(entry('{identity: {}}'))}  resources: [pods]\n`,
      'strict decoding error: yaml: unmarshal errors:\n  line 6: key "resources" already set in map',
    ],
    [`${head}resources: secrets`, 'json: cannot unmarshal string into Go struct field'],
    [withEntries(entry(`{${kms('timeout: 3')}}`)), 'json: cannot unmarshal number into Go struct field'],
    [withEntries(entry(`{${kms('timeout: "3"')}}`)), 'time: missing unit in duration "3"'],
    [withEntries(entry(`{${kms('timeout: soon')}}`)), 'time: invalid duration "soon"'],
  ])('%j is refused', (source, message) => {
    expect(() => read(source)).toThrow(EncryptionConfigurationError);
    expect(() => read(source)).toThrow(message);
  });

  it.each([
    [head, 'resources: Required value: at least one resources is required'],
    [
      withEntries(entry('{identity: {}}', '')),
      'resources[0].resources: Required value: at least one resources[0].resources is required',
    ],
    [withEntries(entry('')), 'resources[0].providers: Required value: at least one resources[0].providers is required'],
    [withEntries(entry('{}')), 'provider does not contain any of the expected providers: KMS, AESGCM, AESCBC'],
    [withEntries(entry('{identity: }')), 'provider does not contain any of the expected providers'],
    [
      withEntries(entry('{identity: {}, aesgcm: {keys: []}}')),
      'resources[0].providers[0]: Invalid value: more than one provider specified in a single element, should split into different list elements',
    ],
    [withEntries(entry('{aescbc: {}}')), 'providers[0].aescbc.keys: Required value: at least one keys is required'],
    [withEntries(entry(`{aescbc: {keys: [{secret: ${secret}}]}}`)), 'name is a mandatory field for a key'],
    [withEntries(entry('{aescbc: {keys: [{name: a}]}}')), 'secret is a mandatory field for a key'],
    [
      withEntries(entry('{aescbc: {keys: [{name: a, secret: "not base64!"}]}}')),
      'keys[0].secret: Invalid value: "REDACTED": secrets must be base64 encoded',
    ],
    [
      withEntries(entry('{aesgcm: {keys: [{name: a, secret: YWJj}]}}')),
      'Invalid value: "REDACTED": secret is not of the expected length, got 3, expected one of [16 24 32]',
    ],
    [withEntries(entry(`{secretbox: {keys: [{name: a, secret: ${secret}}]}}`)), 'got 16, expected one of [32]'],
    [withEntries(entry('{identity: {}}', 'Secrets')), 'resource name should not contain capital letters'],
    [withEntries(entry('{identity: {}}', '"*"')), "use '*.' to encrypt all the resources from core API group"],
    [withEntries(entry('{identity: {}}', 'events.events.k8s.io')), "Use 'events' instead in the config file"],
    [withEntries(entry('{identity: {}}', 'ingresses.extensions')), "'extensions' group has been removed"],
    [withEntries(entry('{identity: {}}', 'secrets.*')), 'encrypting the same resource across groups is not supported'],
    [withEntries(entry('{identity: {}}', 'serviceipallocations')), 'resources which do not have REST API/s cannot be'],
    [
      withEntries(entry('{identity: {}}', 'a, a')),
      'resources[0].resources: Invalid value: ["a","a"]: the same resource',
    ],
    [withEntries(entry('{identity: {}}', 'secrets, "*."')), 'using overlapping resources such as'],
    [withEntries(entry('{identity: {}}', 'secrets, "*.*"')), 'using overlapping resources such as'],
    [withEntries(entry(`{${kms('timeout: 0s')}}`)), 'kms.timeout: Invalid value: "0s": timeout should be a positive'],
    [withEntries(entry(`{${kms('cachesize: 5')}}`)), 'cachesize: Invalid value: 5: cachesize is not supported in v2'],
    [withEntries(entry('{kms: {apiVersion: v2, name: a}}')), 'endpoint is a mandatory field for a kms'],
    [
      withEntries(entry('{kms: {apiVersion: v2, name: a, endpoint: "tcp://a:1"}}')),
      'Invalid value: "tcp://a:1": unsupported scheme "tcp" for KMS provider, only unix is supported',
    ],
    [
      withEntries(entry('{kms: {apiVersion: v3, name: a, endpoint: "unix:///a"}}')),
      'kms.apiVersion: Invalid value: "v3": unsupported apiVersion apiVersion for KMS provider, only v1 and v2 are',
    ],
    [
      withEntries(entry('{kms: {apiVersion: v2, name: "a:b", endpoint: "unix:///a"}}')),
      "invalid KMS provider name a:b, must not contain ':'",
    ],
    [
      withEntries(entry(`{${kms('timeout: 1s')}}`), entry(`{${kms('timeout: 1s')}}`, 'pods')),
      'resources[1].providers[0].kms.name: Invalid value: "a": duplicate KMS provider name a, names must be unique',
    ],
  ])('%j is invalid', (source, message) => {
    expect(() => read(source)).toThrow(message);
  });

  it('shows no key, whatever is wrong', () => {
    const both = `{aescbc: {keys: [{name: a, secret: ${secret}}]}, aesgcm: {keys: [{name: a, secret: ${secret}}]}}`;
    for (const source of [withEntries(entry(both)), whole.replace('kind:', 'kin:'), `${whole}x: 1`]) {
      expect(() => read(source)).toThrow(expect.objectContaining({ message: expect.not.stringContaining(secret) }));
    }
  });

  it('a resource is written as it was read', async () => {
    const part = fc.stringMatching(/^[a-z]{1,5}$/);
    const resources = fc.record({ resource: fc.oneof(part, fc.constant('*')), group: fc.oneof(part, fc.constant('')) });
    await fc.assert(
      fc.property(resources, (resource) => {
        expect(parseGroupResource(groupResourceText(resource))).toEqual(resource);
      }),
      { seed: 1 },
    );
  });
});
