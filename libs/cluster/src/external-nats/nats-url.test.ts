import { expect, it } from '@jest/globals';
import { absoluteNatsUrl, parseNatsUrl } from './nats-url.ts';

it.each([
  ['a', 'nats://a:4222'],
  ['nats://a:1/, tls://[::1]', 'tls://a:1,tls://[::1]:4222'],
  ['a?password-file=p+q%26r&user=me@work', 'nats://a:4222?user=me@work&password-file=/my home/p+q%26r'],
])('%s is %s, from any directory afterwards', (text, expected) => {
  expect(absoluteNatsUrl(text, '/my home')).toBe(expected);
  expect(absoluteNatsUrl(expected, '/other')).toBe(expected);
});

it.each([
  ['nats://me:hunter2@a', 'no secret'],
  ['nats://hunter2@a', 'no secret'],
  ['a?token=hunter2', 'no secret'],
  [`a?nkey=SU${'A'.repeat(56)}`, 'no secret'],
  ['a?hunter2', 'these parameters'],
  ['a?ca=x&ca=y', 'each once'],
  ['a?creds=x&nkey=y', 'only one of'],
  ['a?user=me', 'together'],
  ['a?key=x', 'only with cert'],
  ['ws://a', 'must be nats://'],
  ['a:70000', 'must be nats://'],
  ['', 'must be nats://'],
])('rejects %j without repeating it', (text, message) => {
  expect(() => parseNatsUrl(text)).toThrow(message);
  expect(() => parseNatsUrl(text)).not.toThrow('hunter2');
});
