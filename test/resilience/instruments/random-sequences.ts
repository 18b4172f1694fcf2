import { it } from '@jest/globals';
import { CommandSubject } from './command-subject.ts';
import { LibrarySubject } from './library-subject.ts';
import { runSequence } from './sequence-run.ts';
import { sequenceOf } from './steps.ts';

export const sequenceTimeoutMs = 900_000;

/** Each fifth is in real time, which can be paused. They run side by side, because those mostly wait. */
export function inTestClusters(seeds: readonly number[]): void {
  it.concurrent.each(seeds)(
    'a test cluster agrees with the model in sequence %d',
    (seed) => runSequence(sequenceOf(seed), new LibrarySubject(sequenceOf(seed), seed % 5 !== 0)),
    sequenceTimeoutMs,
  );
}

/** Each third has NATS. */
export function onTheCommandLine(seeds: readonly number[]): void {
  it.concurrent.each(seeds)(
    'orrery up agrees with the model in sequence %d',
    (seed) => runSequence(sequenceOf(seed), new CommandSubject(sequenceOf(seed), seed % 3 === 0 ? 'nats' : 'memory')),
    sequenceTimeoutMs,
  );
}
