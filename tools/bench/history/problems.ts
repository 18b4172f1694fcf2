import { Deployment } from '@orrery/api/objects';
import { diagnoseCluster } from '@orrery/diagnosis';
import { startCluster } from '@orrery/testing';
import { exampleDeployment } from '../cluster/example-objects.ts';
import type { Figure } from '../report/figure.ts';
import { median } from '../report/statistics.ts';

const deployments = 100;
const broken = 10;
const samples = 5;

/** Lists the problems of a running cluster through its recorder, with their origins. */
export async function problemFigures(pods: number): Promise<Figure[]> {
  const replicas = Math.ceil(pods / deployments);
  const cluster = await startCluster({ nodes: replicas, recorder: true });
  try {
    for (let index = 0; index < deployments; index++) {
      const container = index < broken ? { image: `does-not-exist:${index}` } : {};
      await cluster.api.create(Deployment, exampleDeployment(`web-${index}`, replicas, container));
    }
    const isReady = ({ status }: Deployment) => status.readyReplicas === replicas;
    await cluster.waitForAll(Deployment, (all) => all.filter(isReady).length === deployments - broken);
    await cluster.time.advance('20s');
    const history = await cluster.recording();
    const times: number[] = [];
    while (times.length < samples) {
      const started = performance.now();
      const problems = await (await diagnoseCluster({ history })).problems();
      times.push(performance.now() - started);
      if (problems.length !== broken) throw new Error(`found ${problems.length} problems instead of ${broken}`);
    }
    const note = `a tenth of them broken; the first time ${times[0]?.toFixed(0)} ms`;
    return [{ name: `history: the problems of ${pods} pods`, value: median(times), unit: 'ms', note }];
  } finally {
    await cluster.close();
  }
}
