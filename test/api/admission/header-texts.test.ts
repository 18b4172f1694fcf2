import { once } from 'node:events';
import { connect } from 'node:http2';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { HttpsCluster } from '../../support/https-cluster.ts';

const registration = '/apis/admissionregistration.k8s.io/v1';
let https: HttpsCluster;

beforeAll(async () => {
  https = await HttpsCluster.start();
  const metadata = { name: 'echo' };
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }];
  const validations = [
    { expression: 'false', messageExpression: "request.userInfo.username + ' ' + object.data.text" },
  ];
  const { raw } = https.cluster;
  await raw.post(`${registration}/validatingadmissionpolicies`, {
    metadata,
    spec: { matchConstraints: { resourceRules }, validations },
  });
  await raw.post(`${registration}/validatingadmissionpolicybindings`, {
    metadata,
    spec: { policyName: 'echo', validationActions: ['Warn'] },
  });
});
afterAll(() => https.stop());

it.each([
  ['groß — 🚀', /: 张伟 groß — 🚀"$/],
  ['a\rb', /^$/],
  ['a\0b', /^$/],
])('HTTP/2 carries a warning with %j as UTF-8, or not at all', async (text, expected) => {
  const { authority, admin } = https.certificates;
  const session = connect(`https://127.0.0.1:${https.port}`, {
    ca: authority.certificate,
    cert: admin.certificate,
    key: admin.key,
  });
  try {
    const request = session.request({
      ':method': 'POST',
      ':path': '/api/v1/namespaces/default/configmaps',
      'content-type': 'application/json',
      'impersonate-user': Buffer.from('张伟').toString('latin1'),
      'impersonate-group': 'system:masters',
    });
    request.end(JSON.stringify({ metadata: { generateName: 'a' }, data: { text } }));
    const [headers] = await once(request, 'response');

    expect(headers[':status']).toBe(201);
    expect(Buffer.from(headers.warning ?? '', 'latin1').toString()).toMatch(expected);
  } finally {
    session.destroy();
  }
});
