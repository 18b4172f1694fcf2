import { beforeEach, describe, expect, it } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { type HttpAnswer, HttpExchangeError } from './http-exchange.ts';
import { ReviewPost } from './review-post.ts';

const answered: HttpAnswer = { status: 200, contentType: 'application/json', body: '{"status":{"allowed":true}}' };
const failed = (status: number, retryAfter?: string): HttpAnswer => ({
  status,
  contentType: 'text/plain',
  body: '',
  ...(retryAfter !== undefined && { retryAfter }),
});
const silent = (kind: HttpExchangeError['kind']) => new HttpExchangeError('no answer', kind);

describe('a review', () => {
  let time: VirtualTime;
  /** When the other service was asked, in milliseconds. */
  let asked: number[];
  let answers: (HttpAnswer | Error)[];

  beforeEach(() => {
    time = new VirtualTime();
    asked = [];
  });

  const send = (firstPause?: number, signal?: AbortSignal) => {
    const exchange = async (): Promise<HttpAnswer> => {
      asked.push(time.monotonic());
      const answer = answers.length > 1 ? answers.shift() : answers[0];
      if (answer === undefined || answer instanceof Error) throw answer;
      return answer;
    };
    const options = { timeout: 3_000, ...(firstPause !== undefined && { firstPause }) };
    const host = virtualHost({ seed: 1, time });
    return new ReviewPost({ server: 'https://reviews.example' }, options, exchange, host).send({}, signal);
  };

  it.each<[string, HttpAnswer | Error]>([
    ['429', failed(429)],
    ['500', failed(500)],
    ['502', failed(502)],
    ['504', failed(504)],
    ['503 with Retry-After', failed(503, '1')],
    ['409 with Retry-After', failed(409, '1')],
    ['a connection that was reset', silent('reset')],
  ])('is posted again after %s', async (_, first) => {
    answers = [first, answered];
    const sent = send();
    await time.advance('2s');
    expect(await sent).toEqual({ status: { allowed: true } });
  });

  it.each<[string, HttpAnswer | Error, string, string]>([
    ['404', failed(404), 'the server could not find the requested resource', 'error'],
    ['503', failed(503), 'the server is currently unable to handle the request', 'error'],
    ['no answer in time', silent('timeout'), 'no answer', 'timeout'],
    ['no connection', silent('other'), 'no answer', 'error'],
  ])('is posted once where the outcome is %s', async (_, first, message, result) => {
    answers = [first, answered];
    await expect(send()).rejects.toMatchObject({ name: 'ReviewPostError', message, result, isPassing: false });
    expect(asked).toEqual([0]);
  });

  it('is posted again when the other service has asked for, unless that is too late for the caller', async () => {
    answers = [failed(503, '2'), failed(503, '30')];
    const sent = expect(send()).rejects.toMatchObject({ name: 'ReviewPostError', isPassing: true, rest: 30_000 });
    await time.advance('1m');
    await sent;
    expect(asked).toEqual([0, 2_000]);
  });

  it('is posted five times at most, after longer and longer pauses', async () => {
    answers = [failed(500)];
    const sent = expect(send(1_000)).rejects.toThrow('an error on the server');
    await time.advance('1m');
    await sent;
    const pauses = asked.slice(1).map((at, index) => at - (asked[index] ?? 0));
    expect(pauses).toHaveLength(4);
    for (const [index, pause] of pauses.entries()) {
      const shortest = 1_000 * 1.5 ** index;
      expect(pause).toBeGreaterThanOrEqual(shortest);
      expect(pause).toBeLessThanOrEqual(1.2 * shortest);
    }
  });

  it('is not posted again for a caller who has left', async () => {
    answers = [failed(500)];
    const caller = new AbortController();
    const sent = expect(send(1_000, caller.signal)).rejects.toThrow('an error on the server');
    await time.advance(500);
    caller.abort();
    await sent;
    expect(asked).toEqual([0]);
  });
});
