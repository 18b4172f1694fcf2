/**
 * @needs slirp4netns, newuidmap, setpriv, pg_ctlcluster
 */
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { RootlessMachine } from '../node/rootless/rootless-machine.ts';
import { ShopProject, suiteTimeoutMs } from './shop-project.ts';

jest.setTimeout(suiteTimeoutMs);

const machine = new RootlessMachine();
const shop = new ShopProject(machine);

beforeAll(async () => {
  await machine.start();
  await shop.unpack();
});
afterAll(() => machine.remove());

// The first suite seeds, and the others start from its file.
it('fifty resets each give the seeded rows to the first query in Jest', async () => {
  expect(await shop.jest(50)).toMatch(/Tests: +3 passed, 3 total/);
});

it('fifty resets each give the seeded rows to the first query in Go [needs go]', async () => {
  expect((await shop.go(50)).match(/^--- PASS/gm)).toHaveLength(3);
});

it('fifty resets each give the seeded rows to the first query in pytest [needs python3]', async () => {
  expect(await shop.pytest(50)).toMatch(/= 3 passed/);
});

it('a reset fails if a pod does not become Ready again', async () => {
  // The pod is Ready while a file of the host exists, which no snapshot has.
  const volumes = [{ name: 'host', hostPath: { path: shop.path('flag') } }];
  const readinessProbe = { exec: { command: ['cat', '/host/ready'] }, periodSeconds: 1 };
  const container = { readinessProbe, volumeMounts: [{ name: 'host', mountPath: '/host' }] };
  writeFileSync(shop.path('pod.json'), JSON.stringify(machine.pod('picky', 'sleep 1d', { volumes }, container)));
  writeFileSync(
    shop.path('unready.mjs'),
    `import { execSync } from 'node:child_process';
    import { startRealCluster } from 'orrery/testing';
    const cluster = await startRealCluster({ flags: ['--host-paths=host'] });
    const shell = (script) => execSync(script, { env: { ...process.env, KUBECONFIG: cluster.kubeconfig } });
    shell('mkdir flag && touch flag/ready && kubectl apply -f pod.json && kubectl wait --for=condition=Ready --timeout=2m pod/picky');
    await cluster.save('ready');
    shell('rm flag/ready');
    await cluster.reset().catch(({ message }) => console.log('rejected:', message));
    await cluster.close();`,
  );
  expect(await shop.shell('node unready.mjs')).toMatch(/^rejected: .*default\/picky/m);
});
