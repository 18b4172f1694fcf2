import { describe, it } from '@jest/globals';

const failWith = (word: string) => () => Promise.reject(new Error(`ran ${word}`));

describe('a block', () => {
  it('plain', failWith('plain'));
  it('shell [needs sh]', failWith('shell'));
});

describe('another [needs sh]', () => {
  it('inherited', failWith('inherited'));
});
