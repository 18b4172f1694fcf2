import { SeededRandom } from '@orrery/runtime';

export type Picker = <T>(choices: readonly T[]) => T;

/** A step has no target, as when the step that created it was left out. */
export class NoChoiceError extends Error {
  override readonly name = 'NoChoiceError';
}

export function picker(seed: string | number): Picker {
  const random = new SeededRandom(seed);
  return <T>(choices: readonly T[]) => {
    if (choices.length === 0) throw new NoChoiceError('there is nothing to pick');
    return choices[random.integer(choices.length)] as T;
  };
}
