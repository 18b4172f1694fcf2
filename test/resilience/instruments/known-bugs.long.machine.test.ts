import { expect, it, jest } from '@jest/globals';
import { CommandSubject } from './command-subject.ts';
import { sequenceTimeoutMs } from './random-sequences.ts';
import { runSequence } from './sequence-run.ts';
import type { Step } from './steps.ts';

jest.setTimeout(sequenceTimeoutMs);

/** Returns what the commands printed on standard error. */
async function play(bus: 'memory' | 'nats', ...steps: Step[]): Promise<string> {
  const sequence = { seed: 0, version: '1.36', nodes: 2, steps };
  const subject = new CommandSubject(sequence, bus);
  await runSequence(sequence, subject);
  return subject.stderr;
}

it('keeps the snapshot that a failed save was to replace, and completes its killed restore', async () => {
  const stderr = await play(
    'memory',
    { do: 'write', first: 0, count: 100 },
    { do: 'save', name: 'a' },
    { do: 'write', first: 100, count: 100 },
    { do: 'save', name: 'a', full: 0 },
    { do: 'restore', name: 'a', kill: 'effect' },
  );
  expect(stderr).toContain('no space left');
});

it('keeps its nodes and its time after a killed advance, fork and import', async () => {
  const stderr = await play(
    'memory',
    { do: 'advance', minutes: 60, kill: 'effect' },
    { do: 'fork', kill: 'effect' },
    { do: 'import', kill: 'effect' },
  );
  expect(stderr).toContain('an advance was interrupted; the clock is set to its end');
});

it('is healthy without an advance after a restore that failed on a paused clock [needs nats-server]', async () => {
  const stderr = await play(
    'nats',
    { do: 'save', name: 'a' },
    { do: 'pause' },
    { do: 'advance', minutes: 3 },
    { do: 'restore', name: 'a', full: 0 },
  );
  expect(stderr).toContain('no space left');
});
