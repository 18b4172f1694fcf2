import { beforeEach, expect, it } from '@jest/globals';
import { VirtualTime } from '@orrery/runtime';
import { Symptoms } from './symptoms.ts';

let time: VirtualTime;
let symptoms: Symptoms;
const kinds = () => symptoms.read().map(({ kind }) => kind);

async function requests(statuses: readonly (number | undefined)[], intervalMs = 0): Promise<void> {
  for (const status of statuses) {
    symptoms.observer('PUT', 'apiserver')(status);
    await time.advance(intervalMs);
  }
}

beforeEach(() => {
  time = new VirtualTime();
  symptoms = new Symptoms(time);
});

it('three failures among the last requests are a symptom, until three succeed in a row', async () => {
  await requests([500, 200, 500, undefined, 200]);
  expect(kinds()).toEqual([]);
  await requests([429, 200, 200]);
  expect(symptoms.read()).toEqual([{ kind: 'requests-fail', detail: '429', ageMs: 0 }]);
  await requests([404]);
  expect(kinds()).toEqual([]);
});

it('a symptom is forgotten when nothing renews it, and rare failures do not add up', async () => {
  await requests([500, 500, 500]);
  await time.advance(13_000);
  expect(kinds()).toEqual([]);
  await requests([500, 500, 500, 500], 13_000);
  await requests([500]);
  expect(kinds()).toEqual([]);
});

it('conflicts are a symptom only if they last, without a success between', async () => {
  await requests([409, 409, 409, 409, 409, 409], 100);
  await requests([200, 409, 409, 200, 409, 409], 1_000);
  expect(kinds()).toEqual([]);
  await requests([409]);
  expect(kinds()).toEqual(['requests-conflict']);
});

it('a failed write to the disk is a symptom, with its error', async () => {
  await expect(symptoms.writing(Promise.reject(new Error('ENOSPC')))).rejects.toThrow('ENOSPC');
  expect(symptoms.read()).toEqual([{ kind: 'disk-fails', detail: 'ENOSPC', ageMs: 0 }]);
});
