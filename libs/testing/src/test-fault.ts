import type { Fault } from '@orrery/chaos';
import type { WithMilliseconds } from './duration-texts.ts';

export const faultDurationFields = ['after', 'delay', 'duration', 'every', 'offset'] as const;

/** A fault whose durations may also be milliseconds. */
export type TestFault = WithMilliseconds<Fault, (typeof faultDurationFields)[number]>;
