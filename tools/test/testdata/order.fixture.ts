import { afterAll, describe, it } from '@jest/globals';

const ran: string[] = [];
const tests = (names: string) => it.each([...names])('%s', (name) => void ran.push(name));

tests('ab');
describe('a scenario [ordered]', () => {
  tests('123');
  describe('a part of it', () => tests('456'));
});
describe('a block', () => tests('cd'));

afterAll(() => {
  throw new Error(`ran ${ran.join('')}`);
});
