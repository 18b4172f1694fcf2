import { it } from '@jest/globals';
import { CommandSubject } from './command-subject.ts';
import { sequenceTimeoutMs } from './random-sequences.ts';
import { runSequence } from './sequence-run.ts';
import type { Step } from './steps.ts';

const saved: Step[] = [
  { do: 'write', first: 0, count: 100 },
  { do: 'save', name: 'a' },
  { do: 'write', first: 100, count: 100 },
];

const cases: Record<string, Step[]> = {
  'completes a killed restore of a snapshot that a failed save was to replace': [
    ...saved,
    { do: 'save', name: 'a', full: 0 },
    { do: 'restore', name: 'a', kill: 'effect' },
  ],
  'keeps its nodes and its time after a killed advance and a killed fork': [
    { do: 'advance', minutes: 30, kill: 'effect' },
    { do: 'fork', kill: 'effect' },
  ],
};

it.concurrent.each(Object.entries(cases))(
  'orrery up %s',
  (_, steps) => {
    const sequence = { seed: 0, version: '1.36', nodes: 2, steps };
    return runSequence(sequence, new CommandSubject(sequence, 'memory'));
  },
  sequenceTimeoutMs,
);
