import { createHash } from 'node:crypto';
import { BoundedMap, type Clock, type Milliseconds } from '@orrery/runtime';
import type { TokenAuthenticator, TokenVerdict } from './token-authenticator.ts';

export interface TokenCacheTimes {
  /** How long an accepted token stays accepted; 0: it is checked each time. */
  readonly successMs: Milliseconds;
  /** The same for tokens that were not. */
  readonly failureMs: Milliseconds;
}

interface Entry {
  readonly verdict: Promise<TokenVerdict> | TokenVerdict;
  /** Of `Clock.monotonic`; infinite as long as the verdict is awaited. */
  readonly until: Milliseconds;
}

/** Verdicts that are kept: as many as upstream's cache has places. The oldest goes first. */
const entriesMax = 32_768;

/** Remembers verdicts, so that one token is checked once however many requests carry it. Keeps no token, only what it hashes to. */
export class TokenCache implements TokenAuthenticator {
  private readonly entries = new BoundedMap<string, Entry>(entriesMax);

  constructor(
    private readonly inner: TokenAuthenticator,
    private readonly times: TokenCacheTimes,
    private readonly clock: Clock,
  ) {}

  authenticate(token: string, audiences: readonly string[]): TokenVerdict | Promise<TokenVerdict> {
    const key = createHash('sha256')
      .update(JSON.stringify([token, audiences]))
      .digest('base64');
    const known = this.entries.get(key);
    if (known !== undefined && this.clock.monotonic() < known.until) return known.verdict;
    const verdict = this.inner.authenticate(token, audiences);
    // What is known at once is cheap to ask again.
    if (!(verdict instanceof Promise)) return verdict;
    const settled = verdict.then(
      (found) => {
        this.keep(key, found);
        return found;
      },
      (error: unknown) => {
        this.entries.delete(key);
        throw error;
      },
    );
    this.entries.set(key, { verdict: settled, until: Number.POSITIVE_INFINITY });
    return settled;
  }

  private keep(key: string, verdict: TokenVerdict): void {
    const isTemporary = verdict?.kind === 'refused' && verdict.isTemporary;
    const lifeMs = verdict?.kind === 'accepted' ? this.times.successMs : this.times.failureMs;
    if (isTemporary || lifeMs <= 0) this.entries.delete(key);
    else this.entries.set(key, { verdict, until: this.clock.monotonic() + lifeMs });
  }
}
