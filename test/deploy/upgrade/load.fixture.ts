/**
 * Clients for a test whose cluster is in another network namespace. They write through the kubeconfig of the first argument, and fetch the URL of the
 * second, from the first acknowledged write until the file of the third exists. Prints a `LoadReport`.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { HttpApiClient, readKubeconfig } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { lossesOf, Writers } from '../../support/writers.ts';

export interface LoadReport {
  readonly acknowledged: number;
  readonly losses: Awaited<ReturnType<typeof lossesOf>>;
  readonly pages: { fetched: number; failed: number };
}

const [kubeconfig = '', url = '', stopFile = ''] = process.argv.slice(2);
const timers = new SystemTimers();
const api = new HttpApiClient(readKubeconfig(readFileSync(kubeconfig, 'utf8')), timers, { attemptsMax: 1 });
const writers = new Writers({ api, now: () => performance.now(), sleep: (ms) => timers.sleep(ms) });
const pages = { fetched: 0, failed: 0 };

while (writers.acknowledged.length === 0) await timers.sleep(50);
writeFileSync(`${stopFile}.begun`, '');
while (!existsSync(stopFile)) {
  const options = { headers: { connection: 'close' }, signal: AbortSignal.timeout(10_000) };
  const page = await fetch(url, options)
    .then((response) => response.text())
    .catch(() => '');
  pages[page.includes('Hello') ? 'fetched' : 'failed'] += 1;
  await timers.sleep(200);
}
await writers.stop();
const { acknowledged } = writers;
const report: LoadReport = { acknowledged: acknowledged.length, losses: await lossesOf(api, acknowledged), pages };
process.stdout.write(JSON.stringify(report), () => process.exit(0));
