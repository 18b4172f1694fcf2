import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { machineFiles } from '../../config/read-file.driver.ts';
import { AuthorizationConfigurationError } from './authorization-configuration.ts';
import { readAuthorizationConfiguration } from './read-authorization-configuration.ts';

const head = 'apiVersion: apiserver.config.k8s.io/v1\nkind: AuthorizationConfiguration\n';

describe('an AuthorizationConfiguration', () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'authorization-'));
    writeFileSync(join(folder, 'kubeconfig'), '');
    mkdirSync(join(folder, 'folder'));
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  const webhook = (changed: Readonly<Record<string, unknown>> = {}): string =>
    JSON.stringify({
      timeout: '3s',
      subjectAccessReviewVersion: 'v1',
      failurePolicy: 'Deny',
      connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: join(folder, 'kubeconfig') },
      ...changed,
    });
  const whole = (): string => `${head}authorizers:
- type: Webhook
  name: first.example
  webhook: ${webhook({ authorizedTTL: '1m30s', cacheUnauthorizedRequests: false })}
- {type: RBAC, name: rbac}
`;
  const read = (text: string | Uint8Array) => readAuthorizationConfiguration(text, machineFiles);
  /** What is said of one webhook with something changed. */
  const problemWith = (changed: Readonly<Record<string, unknown>>): string => {
    try {
      read(`${head}authorizers: [{type: Webhook, name: a, webhook: ${webhook(changed)}}]`);
      return '';
    } catch (error) {
      expect(error).toBeInstanceOf(AuthorizationConfigurationError);
      return (error as Error).message.replaceAll(folder, '');
    }
  };

  it.each(['v1', 'v1beta1', 'v1alpha1'])('of %s is read with its defaults', (version) => {
    const { authorizers } = read(whole().replace('/v1', `/${version}`));
    expect(authorizers).toEqual([
      {
        type: 'Webhook',
        name: 'first.example',
        webhook: {
          authorizedTTL: 90_000,
          cacheAuthorizedRequests: true,
          unauthorizedTTL: 30_000,
          cacheUnauthorizedRequests: false,
          timeout: 3_000,
          subjectAccessReviewVersion: 'v1',
          matchConditionSubjectAccessReviewVersion: '',
          failurePolicy: 'Deny',
          connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: join(folder, 'kubeconfig') },
          matchConditions: [],
        },
      },
      { type: 'RBAC', name: 'rbac' },
    ]);
  });

  it('may come from any editor', () => {
    const expected = read(whole());
    expect(read(Buffer.from(`\uFEFF${whole().replaceAll('\n', '\r\n')}`))).toEqual(expected);
    expect(read(Buffer.from(`\uFEFF${whole()}`, 'utf16le'))).toEqual(expected);
    const json = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthorizationConfiguration' };
    const authorizers = [{ type: 'RBAC', name: 'rbac' }];
    expect(read(JSON.stringify({ ...json, authorizers }))).toEqual({ authorizers });
  });

  it.each([
    ['', 'authorizers: Required value: at least one authorization mode must be defined'],
    [head, 'authorizers: Required value: at least one authorization mode must be defined'],
    ['authorizers: []', "Object 'Kind' is missing in"],
    [head.replace('/v1', '/v2'), 'no kind "AuthorizationConfiguration" is registered for version'],
    [`${head}authorizers: {`, "couldn't get version/kind; json parse error: yaml: line"],
    [`${head}authorisers: []`, 'strict decoding error: unknown field "authorisers"'],
    [`${head}authorizers: RBAC`, 'json: cannot unmarshal string into Go struct field'],
    [`${head}authorizers: [{}]`, 'authorizers[0].type: Required value'],
    [
      `${head}authorizers: [{type: Rbac, name: rbac}]`,
      'authorizers[0].type: Unsupported value: "Rbac": supported values: "ABAC", "AlwaysAllow", "AlwaysDeny", "Node", "RBAC", "Webhook"',
    ],
    [`${head}authorizers: [{type: RBAC}]`, 'authorizers[0].name: Required value'],
    [
      `${head}authorizers: [{type: RBAC, name: rbac}, {type: RBAC, name: b}]`,
      'authorizers[1].type: Duplicate value: "RBAC"',
    ],
    [
      `${head}authorizers: [{type: Node, name: No de}]`,
      'authorizers[0].name: Invalid value: "No de": authorizer name is',
    ],
    [`${head}authorizers: [{type: Node, name: nodes}]`, 'expected name node for authorizer Node instead of nodes'],
    [
      `${head}authorizers: [{type: Node, name: node, webhook: {}}]`,
      'authorizers[0].webhook: Invalid value: "non-null": may only be specified when type=Webhook',
    ],
    [
      `${head}authorizers: [{type: Webhook, name: a}]`,
      'authorizers[0].webhook: Required value: required when type=Webhook',
    ],
  ])('%j is refused', (text, message) => {
    expect(() => read(text)).toThrow(AuthorizationConfigurationError);
    expect(() => read(text)).toThrow(message);
  });

  it.each([
    [{ timeout: undefined }, 'authorizers[0].timeout: Required value'],
    [{ timeout: '31s' }, 'authorizers[0].timeout: Invalid value: "31s": must be > 0s and <= 30s'],
    [{ timeout: '3' }, 'time: missing unit in duration "3"'],
    [{ timeout: '3sec' }, 'time: unknown unit "sec" in duration "3sec"'],
    [{ timeout: 'soon' }, 'time: invalid duration "soon"'],
    [{ timeout: 3 }, 'json: cannot unmarshal number into Go'],
    [{ authorizedTTL: '-5m' }, 'authorizers[0].authorizedTTL: Invalid value: "-5m0s": must be > 0s'],
    [
      { subjectAccessReviewVersion: 'v2' },
      'authorizers[0].subjectAccessReviewVersion: Unsupported value: "v2": supported values: "v1", "v1beta1"',
    ],
    [{ failurePolicy: '' }, 'authorizers[0].failurePolicy: Required value'],
    [{ failurePolicy: 'Allow' }, 'authorizers[0].failurePolicy: Unsupported value: "Allow"'],
    [{ connectionInfo: {} }, 'authorizers[0].connectionInfo.type: Required value'],
    [{ connectionInfo: { type: 'InClusterConfig' } }, 'authorizers[0].connectionInfo.type: Invalid value'],
    [{ connectionInfo: { type: 'KubeConfigFile' } }, 'authorizers[0].connectionInfo.kubeConfigFile: Required value'],
    [{ connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: 'a' } }, '"a": must be an absolute path'],
    [
      { connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: '/none/such' } },
      'error loading file: stat /none/such: no such file or directory',
    ],
    [{ connectionInfo: { type: 'KubeConfigFile', kubeConfigFile: '/' } }, 'must be a regular file'],
    [
      { matchConditions: [{ expression: "request.user == 'a'" }] },
      'authorizers[0].matchConditionSubjectAccessReviewVersion: Required value: required if match conditions are specified',
    ],
    [{ matchConditions: [{}] }, 'authorizers[0].matchConditions[0].expression: Required value'],
    [
      { matchConditions: [{ expression: 'request.usr' }] },
      'authorizers[0].matchConditions[0].expression: Invalid value: "request.usr": compilation failed: ERROR: <input>:1:8: undefined field \'usr\'',
    ],
    [{ matchConditions: [{ expression: 'request.user' }] }, '"request.user": must evaluate to bool but got string'],
    [
      { matchConditions: [{ expression: 'true' }, { expression: 'true' }] },
      'authorizers[0].matchConditions[1].expression: Duplicate value: "true"',
    ],
    [{ matchConditions: Array(65).fill({ expression: 'true' }) }, 'authorizers[0].matchConditions: Too many: 65'],
  ])('with a webhook of %j is refused', (changed, message) => {
    expect(problemWith(changed)).toContain(message);
  });

  it('names again what was there when the server started', () => {
    const text = `${head}authorizers: [{type: AlwaysAllow, name: alwaysallow}]`;
    expect(() => readAuthorizationConfiguration(text, machineFiles, ['RBAC', 'Node'])).toThrow(
      'missing required types: [Node RBAC]',
    );
  });

  it('that somebody has damaged is read or refused, never worse', async () => {
    const text = whole();
    const damage = fc.tuple(fc.nat(text.length), fc.nat(8), fc.string({ unit: fc.constantFrom(...'{}[]:,-"\n &*a1') }));
    await fc.assert(
      fc.property(damage, ([at, length, inserted]) => {
        try {
          read(text.slice(0, at) + inserted + text.slice(at + length));
        } catch (error) {
          expect(error).toBeInstanceOf(AuthorizationConfigurationError);
        }
      }),
    );
  });
});
