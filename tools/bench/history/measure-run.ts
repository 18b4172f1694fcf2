/** `node measure-run.ts VARIANT PODS`: rolls out a Deployment in a test cluster in real time, and prints a `RunResult`. */
import { Deployment } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';
import { exampleDeployment } from '../cluster/example-objects.ts';

export type Variant = 'neither' | 'causes' | 'causes and recorder';

export interface RunResult {
  readonly podsPerSecond: number;
  readonly cpuMsPerPod: number;
}

const [variant, pods] = [process.argv[2] as Variant, Number(process.argv[3])];
const recorder = variant === 'causes and recorder';
const settings = { apiserver: { recordsCauses: variant !== 'neither' } };
const cluster = await startCluster({ time: 'real', nodes: 50, recorder, settings });

async function rollOut(name: string, replicas: number): Promise<void> {
  await cluster.api.create(Deployment, exampleDeployment(name, replicas));
  const key = { namespace: 'default', name };
  await cluster.waitFor(Deployment, key, (current) => current?.status.readyReplicas === replicas, { timeout: '2m' });
  if (recorder) await (await cluster.recording()).span();
}

await rollOut('warm-up', Math.ceil(pods / 5));
const [started, cpuBefore] = [performance.now(), process.cpuUsage()];
await rollOut('measured', pods);
const { user, system } = process.cpuUsage(cpuBefore);
const podsPerSecond = (1_000 * pods) / (performance.now() - started);
const result: RunResult = { podsPerSecond, cpuMsPerPod: (user + system) / 1_000 / pods };
process.stdout.write(JSON.stringify(result), () => process.exit(0));
