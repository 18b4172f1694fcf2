import { type EngineFacts, engineFactsOf } from '@orrery/cluster/basics';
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

/** Throws `DockerError` where no cluster can run. */
export async function checkEngine(timeoutMs?: number): Promise<EngineFacts> {
  const facts = await engineFacts(timeoutMs);
  const obstacle = engineObstacle(facts);
  if (obstacle) throw new DockerError('', obstacle);
  return facts;
}
