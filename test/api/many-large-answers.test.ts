import { once } from 'node:events';
import { connect } from 'node:http2';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { HttpsCluster } from '../support/https-cluster.ts';

const path = '/api/v1/namespaces/default/configmaps';
const dataBytes = 900_000;

let https: HttpsCluster;
beforeAll(async () => {
  https = await HttpsCluster.start();
  await https.cluster.raw.post(path, { metadata: { name: 'large' }, data: { text: 'x'.repeat(dataBytes) } });
});
afterAll(() => https.stop());

/** As controllers do that have switched compression off. */
it('a client may ask for a hundred large answers at once on one connection', async () => {
  const { admin, authority } = https.certificates;
  const session = connect(`https://127.0.0.1:${https.port}`, {
    ca: authority.certificate,
    cert: admin.certificate,
    key: admin.key,
  });
  const sizes = Array.from({ length: 100 }, async () => {
    const stream = session.request({ ':path': `${path}/large` });
    await once(stream, 'response');
    return Buffer.concat(await stream.toArray()).length;
  });
  for (const size of await Promise.all(sizes)) expect(size).toBeGreaterThan(dataBytes);
  session.close();
});
