import type { ActiveFault, Revert } from '@orrery/service';
import type { RuntimeContext } from './runtime-context.ts';

/** Injects a fault into those of its pods that run here; each is a strike. Throws what the driver does, and then has changed nothing. */
export async function injectIntoPods({ driver, records }: RuntimeContext, fault: ActiveFault): Promise<Revert> {
  const uids = new Set(fault.podUids);
  const running = [...records.containers.values()].filter(
    ({ lifecycle, config }) => lifecycle.phase === 'running' && ['', config.metadata?.name].includes(fault.container),
  );
  const bySandbox = Map.groupBy(running, ({ sandboxId }) => sandboxId);
  const sandboxes = [...records.sandboxes.values()].filter(
    ({ phase, config }) => phase === 'ready' && uids.has(config.metadata?.uid ?? ''),
  );
  const revert = await allOrNone(sandboxes.map((one) => driver.injectFault(fault, one, bySandbox.get(one.id) ?? [])));
  fault.strikes += sandboxes.length;
  return revert;
}

/** Where one fails, the others are reverted. */
export async function allOrNone(injections: readonly Promise<Revert>[]): Promise<Revert> {
  const outcomes = await Promise.allSettled(injections);
  const revert = async () => void (await Promise.all(outcomes.map((one) => one.status === 'fulfilled' && one.value())));
  const failure = outcomes.find((one) => one.status === 'rejected');
  if (failure === undefined) return revert;
  await revert();
  throw failure.reason;
}
