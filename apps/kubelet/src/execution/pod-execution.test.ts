import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { PodExecution, type Probing, withOnlyHooks } from './pod-execution.ts';

abstract class WithStrayHook extends PodExecution {
  abstract override probing(): Probing;
  stray(): void {}
}

/** The type check fails if this compiles. */
// @ts-expect-error `stray` is no hook.
const _useStrayHook = (execution: WithStrayHook) => withOnlyHooks(execution);

it('each hook of PodExecution has a caller among the workers', () => {
  const sources = ['../pod-workers', '../probes']
    .map((folder) => join(import.meta.dirname, folder))
    .flatMap((folder) =>
      readdirSync(folder).flatMap((name) =>
        /(?<!\.test)\.ts$/.test(name) ? readFileSync(join(folder, name), 'utf8') : [],
      ),
    );
  const hooks = Object.getOwnPropertyNames(PodExecution.prototype).filter((name) => name !== 'constructor');
  expect(hooks).toContain('reported');
  expect(hooks.filter((hook) => !sources.some((text) => text.includes(`execution.${hook}(`)))).toEqual([]);
});
