import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { ReviewWebhook } from './review-webhook.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';
const roles = '{type: Node, name: node}, {type: RBAC, name: rbac}';
const configuration = (authorizers: string): string => `apiVersion: apiserver.config.k8s.io/v1
kind: AuthorizationConfiguration
authorizers: [${authorizers}]
`;

/** An API server that asks whom a file names, in the order of the file. */
describe('an API server with an AuthorizationConfiguration', () => {
  let webhook: ReviewWebhook;
  let folder: string;
  let file: string;
  let remote: string;
  let cluster: TestCluster;

  beforeAll(async () => {
    webhook = await ReviewWebhook.start('/authorize');
  });
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'authorization-'));
    file = join(folder, 'authorization.yaml');
    writeFileSync(join(folder, 'kubeconfig'), webhook.kubeconfig);
    remote = `{type: Webhook, name: remote, webhook: {timeout: 3s, subjectAccessReviewVersion: v1, failurePolicy: Deny,
      connectionInfo: {type: KubeConfigFile, kubeConfigFile: ${join(folder, 'kubeconfig')}},
      matchConditionSubjectAccessReviewVersion: v1, matchConditions: [{expression: "!request.user.startsWith('system:')"}]}}`;
    writeFileSync(file, configuration(`${remote}, ${roles}`));
    webhook.answer = () => ({ allowed: true });
    cluster = await start();
  });
  afterEach(async () => {
    await cluster.close();
    rmSync(folder, { recursive: true });
  });
  afterAll(() => webhook.stop());

  const start = () =>
    startCluster({
      services: ['storage', 'apiserver'],
      settings: { apiserver: { authorization: { configurationFile: file } } },
    });
  const asJane = (path = configMaps) => cluster.raw.get(path, { user: 'jane' });
  const metric = async (start: string): Promise<string[]> =>
    (await cluster.raw.get('/metrics')).text.split('\n').filter((line) => line.startsWith(start));

  it('lets the webhook decide before roles do, and counts who has decided', async () => {
    expect((await asJane()).status).toBe(200);
    webhook.answer = () => ({ allowed: false, denied: true, reason: 'not on Mondays' });
    const refused = await asJane('/api/v1/namespaces/other/configmaps');
    expect(refused.body).toMatchObject({
      code: 403,
      message:
        'configmaps is forbidden: User "jane" cannot list resource "configmaps" in API group "" in the namespace "other": not on Mondays',
    });
    webhook.answer = () => ({ allowed: false });
    expect((await asJane('/version')).status).toBe(200);
    expect(await metric('apiserver_authorization_decisions_total')).toEqual(
      expect.arrayContaining([
        'apiserver_authorization_decisions_total{type="Webhook",name="remote",decision="allowed"} 1',
        'apiserver_authorization_decisions_total{type="Webhook",name="remote",decision="denied"} 1',
        expect.stringContaining('{type="RBAC",name="rbac",decision="allowed"}'),
      ]),
    );
  });

  it('says why nobody could decide', async () => {
    webhook.answer = () => 403;
    expect((await asJane()).body).toMatchObject({ code: 500, message: 'Internal error occurred: busy' });
    const spec = { user: 'jane', resourceAttributes: { verb: 'list', resource: 'pods' } };
    const review = { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec };
    const { body } = await cluster.raw.post('/apis/authorization.k8s.io/v1/subjectaccessreviews', review);
    expect(body.status).toEqual({ allowed: false, denied: true, evaluationError: 'busy' });
  });

  it('takes up a change of the file, and keeps to the old one while the new one is broken', async () => {
    const reloads = () => metric('apiserver_authorization_config_controller_automatic_reloads_total');
    writeFileSync(file, configuration(`${roles}, {type: Webhok, name: remote}`));
    await cluster.time.advance('121s');
    expect((await asJane()).status).toBe(200);
    const failed = 'apiserver_authorization_config_controller_automatic_reloads_total{status="failure"} 1';
    expect(await reloads()).toEqual([failed]);
    writeFileSync(file, configuration(remote));
    await cluster.time.advance('61s');
    expect((await reloads())[0]).toContain('{status="failure"} 2');
    writeFileSync(file, configuration(roles));
    await cluster.time.advance('61s');
    expect((await asJane()).status).toBe(403);
    expect((await reloads())[1]).toContain('{status="success"} 1');
    expect(await metric('apiserver_authorization_config_controller_last_config_info{')).toHaveLength(1);
  });

  it.each([
    ['the file is gone', () => rmSync(file), /open .*authorization.yaml: no such file or directory/],
    [
      'the kubeconfig is none',
      () => writeFileSync(join(folder, 'kubeconfig'), 'a: ['),
      /error loading config file ".*": yaml: line 1/,
    ],
    [
      'the kubeconfig names no certificate',
      () => writeFileSync(join(folder, 'kubeconfig'), webhook.kubeconfig.replace(/(authority-data: )\S+/, '$1YQ==')),
      /unable to load root certificates: unable to parse bytes as PEM block/,
    ],
    [
      'rules are missing',
      () => writeFileSync(file, configuration('{type: ABAC, name: abac}')),
      /the authorizer of type ABAC needs an --authorization-policy-file/,
    ],
  ])('does not start where %s', async (_, spoil, message) => {
    spoil();
    await expect(start()).rejects.toThrow(message);
  });
});
