import { startCluster } from '@orrery/testing';
import { type CostlyRequest, costlyRequests } from './costly-requests.ts';
import { prepareCluster, send, sendLeading } from './send.ts';

/*
 * For `npm run bench request-cost`. Without an argument it prints the titles of the costly requests. With a title it sends that request at its
 * largest size to storage and an API server in this process, and prints the cost. Both in JSON.
 */

const costly = costlyRequests.find(({ title }) => title === process.argv[2]);
if (costly) await measure(costly);
else process.stdout.write(JSON.stringify(costlyRequests.map(({ title }) => title)));

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000;
}

async function measure({ sizeMax, requests }: CostlyRequest): Promise<void> {
  const cluster = await startCluster({ services: ['storage', 'apiserver'], time: 'real' });
  await prepareCluster(cluster);
  const request = await sendLeading(cluster, requests(sizeMax, 'large'));
  const [start, residentKiB] = [cpuMs(), process.memoryUsage.rss() / 1024];
  let [last, longest] = [start, 0];
  const turn = (): void => {
    longest = Math.max(longest, cpuMs() - last);
    last = cpuMs();
  };
  const timer = setInterval(turn, 1);
  const { status } = await send(cluster, request);
  turn();
  clearInterval(timer);
  const kiB = Math.round((request.body ?? request.path).length / 1024);
  const grownMiB = Math.round((process.resourceUsage().maxRSS - residentKiB) / 1024);
  process.stdout.write(JSON.stringify({ kiB, status, cpuMs: last - start, blockMs: longest, grownMiB }));
  await cluster.close();
}
