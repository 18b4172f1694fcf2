import { didYouMean } from '@orrery/runtime';

/** There is no such part in the cluster. */
export class UnknownUnitError extends Error {
  override readonly name = 'UnknownUnitError';
  constructor(
    readonly unit: string,
    readonly known: readonly string[],
  ) {
    const advice = didYouMean(unit, known) || '; orrery up and orrery down start and stop a whole cluster';
    super(`there is no "${unit}" in this cluster; there are ${known.join(', ')}${advice}`);
  }
}

/** Single parts can be stopped and started once all of them run. */
export class StillStartingError extends Error {
  override readonly name = 'StillStartingError';
  constructor(readonly unit: string) {
    super(`${unit}: the cluster is still starting; \`orrery status\` shows what it waits for`);
  }
}

/** The service does not do what it was told. */
export class RefusedOrderError extends Error {
  override readonly name = 'RefusedOrderError';
  constructor(
    readonly unit: string,
    reason: string,
    options: ErrorOptions,
  ) {
    super(`${unit}: ${reason}`, options);
  }
}

/** The unit has no process of its own that could be killed. */
export class CannotKillError extends Error {
  override readonly name = 'CannotKillError';
  constructor(
    readonly instance: string,
    remedy = 'start the cluster with --processes to kill single services',
  ) {
    super(`${instance} runs inside the launcher's process; ${remedy}`);
  }
}
