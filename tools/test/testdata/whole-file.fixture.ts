/** @needs sh, no-such-binary */
import { beforeAll, it } from '@jest/globals';

beforeAll(() => Promise.reject(new Error('the hook of a skipped file ran')));

it('is skipped', () => Promise.reject(new Error('a skipped test ran')));
