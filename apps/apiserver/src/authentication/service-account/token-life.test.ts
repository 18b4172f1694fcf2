import { describe, expect, it } from '@jest/globals';
import { tokenLife, type WantedToken } from './token-life.ts';

const api = ['https://kubernetes'];
const injected: WantedToken = { expirationSeconds: 3607, isPodBound: true, audiences: api, apiAudiences: api };

describe('the life of a service account token', () => {
  it('is a year where admission has put the token into a pod', () => {
    expect(tokenLife(injected)).toEqual({
      toldSeconds: 3607,
      lifeSeconds: 31_536_000,
      warnAfterSeconds: 3607,
      warnings: [],
    });
  });

  it.each([{ expirationSeconds: 3600 }, { isPodBound: false }, { audiences: ['vault'] }])(
    'is what was asked for with %j',
    (part) => {
      const { expirationSeconds } = { ...injected, ...part };
      const told = { toldSeconds: expirationSeconds, lifeSeconds: expirationSeconds, warnings: [] };
      expect(tokenLife({ ...injected, ...part })).toEqual(told);
    },
  );

  it('is cut, with a warning, where the server allows less', () => {
    expect(tokenLife({ ...injected, expirationSeconds: 7200, secondsMax: 3600 })).toEqual({
      toldSeconds: 3600,
      lifeSeconds: 3600,
      warnings: ['requested expiration of 7200 seconds shortened to 3600 seconds'],
    });
  });
});
