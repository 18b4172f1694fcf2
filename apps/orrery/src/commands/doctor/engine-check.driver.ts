import { errorMessage } from '@orrery/runtime';
import { checkEngine } from '../../drivers/docker/engine.driver.ts';

/** `detail` describes the engine, or says why no cluster can run on it, with the cure. */
export interface EngineCheck {
  readonly ok: boolean;
  readonly detail: string;
}

const timeoutMs = 10_000;

/** Asks the engine that the `docker` command chooses. */
export function engineCheck(): Promise<EngineCheck> {
  return checkEngine(timeoutMs).then(
    ({ product, version, os, architecture, memoryBytes, isRootless }) => ({
      ok: true,
      detail: `${isRootless ? 'rootless ' : ''}${product} ${version} on ${os}/${architecture}, with ${(memoryBytes / 2 ** 30).toFixed(1)} GiB of memory`,
    }),
    (error: unknown) => ({ ok: false, detail: errorMessage(error) }),
  );
}
