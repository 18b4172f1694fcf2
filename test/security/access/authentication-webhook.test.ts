import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { readKubeconfig } from '@orrery/client';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import {
  type Authentication,
  createAuthentication,
} from '../../../apps/apiserver/src/authentication/create-authentication.ts';
import { httpExchange } from '../../../apps/apiserver/src/remote-servers/http-exchange.driver.ts';
import { type ReviewAnswer, ReviewWebhook } from './review-webhook.ts';

/** Another service on loopback decides whose token it is; it is reached as its kubeconfig says. */
describe('a token webhook', () => {
  let webhook: ReviewWebhook;
  let time: VirtualTime;
  let authentication: Authentication;

  beforeAll(async () => {
    webhook = await ReviewWebhook.start('/authenticate');
  });
  beforeEach(() => {
    webhook.take();
    time = new VirtualTime();
    authentication = create(webhook.kubeconfig);
  });
  afterAll(() => webhook.stop());

  const create = (source: string): Authentication =>
    createAuthentication(
      { webhook: { access: readKubeconfig(source), version: 'v1' }, apiAudiences: ['api'] },
      {
        host: virtualHost({ seed: 1, time }),
        objects: {
          serviceAccount: () => undefined,
          secret: () => undefined,
          pod: () => undefined,
          node: () => undefined,
        },
        labelSecret: () => {},
        certificateClock: time,
        exchange: httpExchange(time),
      },
    );
  /** One after the other; the last one again and again. */
  const answerWith = (...answers: ReviewAnswer[]): void => {
    webhook.answer = () => (answers.length > 1 ? answers.shift() : answers[0]) ?? 'silence';
  };
  const whoIs = async (token: string) =>
    authentication.requests.authenticate({ token, path: '/api', headers: () => [] });
  const jane = {
    authenticated: true,
    user: { username: 'jane', uid: '7', groups: ['developers'], extra: { scope: ['read', 'write'] } },
  };

  it('says who the user is, and is asked once in two minutes', async () => {
    answerWith(jane);
    const expected = {
      name: 'jane',
      uid: '7',
      groups: ['developers', 'system:authenticated'],
      extra: { scope: ['read', 'write'] },
    };
    expect(await Promise.all([whoIs('a'), whoIs('a')])).toEqual([expected, expected]);
    expect(await whoIs('a')).toEqual(expected);
    expect(webhook.take()).toEqual([
      {
        url: '/authenticate?timeout=30s',
        client: 'api-server',
        review: expect.objectContaining({
          apiVersion: 'authentication.k8s.io/v1',
          kind: 'TokenReview',
          spec: { token: 'a', audiences: ['api'] },
        }),
      },
    ]);
    await time.advance('121s');
    await whoIs('a');
    expect(webhook.take()).toHaveLength(1);
  });

  it('may know a token and refuse it, which is remembered as well unless it failed', async () => {
    answerWith({ authenticated: false });
    await expect(whoIs('b')).rejects.toThrow('Unauthorized');
    await expect(whoIs('b')).rejects.toThrow('Unauthorized');
    expect(webhook.take()).toHaveLength(1);
    answerWith({ authenticated: false, error: 'the directory is down' });
    expect(await authentication.requests.review('c', [])).toEqual({ error: 'the directory is down' });
    answerWith(jane);
    expect(await whoIs('c')).toMatchObject({ name: 'jane' });
  });

  it('accepts tokens for the audiences that it names', async () => {
    answerWith({ ...jane, audiences: ['vault'] });
    expect(await authentication.requests.review('d', ['vault', 'other'])).toMatchObject({ audiences: ['vault'] });
    expect(await authentication.requests.review('d', ['other'])).toEqual({ error: 'invalid bearer token' });
  });

  it('is asked again while it is busy, five times at most', async () => {
    answerWith(500, 429, jane);
    const found = whoIs('e');
    await time.advance('5s');
    expect(await found).toMatchObject({ name: 'jane' });
    answerWith(500);
    webhook.take();
    const failed = authentication.requests.review('f', []);
    await time.advance('30s');
    expect(await failed).toEqual({
      error: 'an error on the server ("busy") has prevented the request from succeeding',
    });
    expect(webhook.take()).toHaveLength(5);
  });

  it('that cannot be reached makes tokens invalid, and the reason is told to reviews', async () => {
    authentication = create(webhook.kubeconfig.replace(/certificate-authority-data: .*/, ''));
    expect(await authentication.requests.review('g', [])).toEqual({
      error: expect.stringMatching(
        /^Post "https:\/\/127\.0\.0\.1:\d+\/authenticate\?timeout=30s": tls: failed to verify certificate: x509: certificate signed by unknown authority$/,
      ),
    });
  });
});
