import { type EngineFacts, engineFactsOf, rootlessObstacle } from '@orrery/cluster/basics';
import { DockerError, docker } from './docker-cli.driver.ts';
import { engineObstacle } from './engine-problems.ts';

let known: EngineFacts | undefined;

/** Of the engine that the `docker` command chooses. A process asks once. Throws `DockerError`, also after `timeoutMs`. */
export async function engineFacts(timeoutMs?: number): Promise<EngineFacts> {
  if (known) return known;
  const info = JSON.parse(await docker(['info', '--format={{json .}}'], timeoutMs));
  // Older clients report a failed connection so, and exit with 0.
  if (info.ServerErrors?.length > 0) throw new DockerError(info.ServerErrors.join('\n'));
  known = engineFactsOf(info);
  return known;
}

/** Throws `DockerError` where no cluster with real containers can run. */
export async function checkEngine(timeoutMs?: number): Promise<EngineFacts> {
  const facts = await engineFacts(timeoutMs);
  const obstacle = engineObstacle(facts);
  if (obstacle) throw new DockerError('', obstacle);
  return facts;
}

/** The same check for a cluster that may do with simulated pods, which need no cgroups. Resolves with why it cannot have real containers, if so. */
export async function checkEngineForSimulation(): Promise<string | undefined> {
  const facts = await engineFacts();
  const obstacle = engineObstacle({ ...facts, hasCgroups: facts.hasCgroups || facts.product === 'Docker' });
  if (obstacle) throw new DockerError('', obstacle);
  return rootlessObstacle(facts);
}
