import { spawnSync } from 'node:child_process';
import { startCluster } from '@orrery/testing';
import { type CostlyRequest, costlyRequests } from './costly-requests.ts';
import { prepareCluster, send, sendLeading } from './send.ts';

/*
 * `node test/api/bounded-work/measure.ts [PART OF A TITLE]…`, after `npm run build`: the figures of docs/reference/api-server.md. Each request goes at its
 * largest size to storage and an API server in a new process, whose CPU time does not depend on what else the machine does.
 */

const timeoutMs = Number(process.env.ORRERY_TIMEOUT_MS ?? 60_000);
const [first, index, ...parts] = process.argv.slice(2);

if (first === '--one') await measure(costlyRequests[Number(index)] as CostlyRequest);
else {
  const wanted = [first ?? '', index, ...parts].filter((part) => part !== undefined);
  for (const [at, { title }] of costlyRequests.entries()) {
    if (!wanted.some((part) => title.includes(part))) continue;
    const run = spawnSync(process.execPath, [import.meta.filename, '--one', `${at}`], {
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
    });
    process.stdout.write(`${title}: ${run.status === 0 ? run.stdout : `no response (${run.signal ?? run.stderr})\n`}`);
  }
}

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
  process.stdout.write(
    `${kiB} KiB, ${status}, CPU ${Math.round(last - start)} ms, longest block ${Math.round(longest)} ms, +${grownMiB} MiB\n`,
  );
  await cluster.close();
}
