/**
 * Writes the README's screenshot of the dashboard, from a seeded cluster.
 *
 *   npm run screenshot [-- FILE]
 */
import { join } from 'node:path';
import { Deployment } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';
import { launchChromium } from './chromium.ts';

const [path = join(import.meta.dirname, '../../docs/images/dashboard.png')] = process.argv.slice(2);
const cluster = await startCluster({ seed: 1, time: 'virtual', nodes: 5, storageReplicas: 3 });
const browser = await launchChromium();
try {
  await rollOut('web', 12, 1);
  await rollOut('api', 8, 1);
  await rollOut('worker', 16, 1);
  await rollOut('web', 12, 2);
  const page = await browser.newPage({
    viewport: { width: 1360, height: 820 },
    colorScheme: 'dark',
    timezoneId: 'UTC',
  });
  await page.goto((await cluster.dashboard()).url);
  await page.getByText('node-5').first().waitFor();
  // Traffic is measured between two looks at the services.
  for (const version of [2, 3, 4]) {
    await rollOut('api', 8, version, 2000);
    await page.waitForTimeout(700);
  }
  await page.screenshot({ path });
  process.stdout.write(`${path}\n`);
} finally {
  await browser.close();
  await cluster.close();
}

async function rollOut(name: string, replicas: number, version: number, thenMs = 150_000): Promise<void> {
  const key = { namespace: 'default', name };
  const template = {
    metadata: { labels: { app: name } },
    spec: { containers: [{ name, image: `${name}:${version}` }] },
  };
  const spec = { replicas, selector: { matchLabels: { app: name } }, template };
  await cluster.apply([{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: key, spec }]);
  await cluster.waitFor(Deployment, key, (found) => found?.status?.readyReplicas === replicas);
  await cluster.time.advance(thenMs);
}
