import { checkOptionNames, DeclarationError } from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';

/** The timing of leader election, in milliseconds. */
export interface LeaseTiming {
  /** Others take over after the leader has been silent for this long; whole seconds. Default 15,000, and under 3,000 on Orrery. */
  readonly leaseDuration?: Milliseconds;
  /** The leader stops after failing to renew for this long. Default 10,000. */
  readonly renewDeadline?: Milliseconds;
  /** Between two attempts to take or renew the Lease. Default 2,000. */
  readonly retryPeriod?: Milliseconds;
}

/** Rejects what client-go does, because two instances could lead at once, or none for long. */
export function checkLeaseTiming(timing: LeaseTiming): void {
  checkOptionNames('"lease"', timing, ['leaseDuration', 'renewDeadline', 'retryPeriod']);
  const { leaseDuration = 15_000, renewDeadline = 10_000, retryPeriod = 2_000 } = timing;
  const isOrdered = leaseDuration > renewDeadline && renewDeadline > 1.2 * retryPeriod && retryPeriod > 0;
  if (isOrdered && Number.isInteger(leaseDuration / 1000)) return;
  throw new DeclarationError(
    `"lease" takes milliseconds, with leaseDuration (${leaseDuration}) in whole seconds and greater than renewDeadline (${renewDeadline}), and that greater than 1.2 times retryPeriod (${retryPeriod})`,
  );
}
