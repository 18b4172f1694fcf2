import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { ProxyError, proxyFromEnvironment } from './proxy-rules.ts';

const proxyOf = (url: string, environment: NodeJS.ProcessEnv) => proxyFromEnvironment(environment)(new URL(url))?.href;
const HTTPS_PROXY = 'http://proxy.test:3128/';

describe('the proxy of the environment', () => {
  it.each([
    ['https://a.test', { HTTPS_PROXY }, HTTPS_PROXY],
    ['https://a.test', { HTTPS_PROXY: '', https_proxy: HTTPS_PROXY }, HTTPS_PROXY],
    ['https://a.test', { HTTPS_PROXY, https_proxy: 'other.test' }, HTTPS_PROXY],
    ['https://a.test', { HTTPS_PROXY: 'proxy.test:3128' }, HTTPS_PROXY],
    ['https://a.test', { HTTPS_PROXY: 'socks5://proxy.test:1080' }, 'socks5://proxy.test:1080'],
    ['https://a.test', { HTTP_PROXY: HTTPS_PROXY, ALL_PROXY: HTTPS_PROXY }, undefined],
    ['http://a.test', { HTTPS_PROXY }, undefined],
    ['http://a.test', { http_proxy: HTTPS_PROXY }, HTTPS_PROXY],
    ['https://a.test', { HTTPS_PROXY, no_proxy: 'a.test' }, undefined],
  ])('for %s with %j is %s', (url, environment, proxy) => {
    expect(proxyOf(url, environment)).toBe(proxy);
  });

  it.each(['localhost', 'LOCALHOST:5000', '127.0.0.1', '127.8.9.10:6443', '[::1]', '[0:0::1]', '[::ffff:127.0.0.1]'])(
    'is never used for %s',
    (host) => expect(proxyOf(`https://${host}`, { HTTPS_PROXY })).toBeUndefined(),
  );

  it.each([
    ['*', ['a.test', '10.0.0.1'], []],
    ['a.test', ['a.test', 'b.a.test:8443'], ['ba.test', 'a.test.org', 'localhost.test']],
    ['.a.test', ['b.a.test'], ['a.test']],
    ['*.a.test', ['c.b.a.test'], ['a.test']],
    [' b.test , A.TEST,', ['a.test', 'b.test'], ['c.test']],
    ['a.test:443', ['a.test'], ['a.test:8443']],
    ['bücher.test', ['xn--bcher-kva.test'], ['bucher.test']],
    ['10.0.0.0/8', ['10.96.0.1:6443'], ['11.0.0.1', '10.test', '[fd00::1]']],
    ['10.1.2.3', ['10.1.2.3'], ['110.1.2.3']],
    ['10.1.2.3:6443', ['10.1.2.3:6443'], ['10.1.2.3']],
    ['fd00::/8', ['[fd12::1]'], ['[fe80::1]', '10.0.0.1']],
    ['fd00:0::1', ['[fd00::1]:6443'], ['[fd00::2]']],
    ['[fd00::1]:6443', ['[fd00::1]:6443'], ['[fd00::1]']],
    ['10.0.0.0/33,.,:443,2.3', [], ['10.0.0.1', 'a.test.', '10.1.2.3']],
  ])('with NO_PROXY=%s is skipped for %j and used for %j', (NO_PROXY, direct, proxied) => {
    const isProxied = (host: string) => proxyOf(`https://${host}`, { HTTPS_PROXY, NO_PROXY }) !== undefined;
    expect([...direct, ...proxied].filter(isProxied)).toEqual(proxied);
  });

  it('fails a request when it is invalid, without showing its password', () => {
    expect(() => proxyOf('https://a.test', { HTTPS_PROXY: 'ftp://me:secret@proxy.test' })).toThrow(
      new ProxyError('HTTPS_PROXY must be an http://, https:// or socks5:// URL'),
    );
  });

  it('takes the valid entries of NO_PROXY whatever the others are', async () => {
    const piece = fc.constantFrom(
      '10.0.0.0',
      '::',
      'fe80::1%a',
      '[',
      ']',
      ':',
      '/',
      '8',
      '999',
      '.',
      '*',
      ',',
      ' ',
      'é',
      'a',
    );
    await fc.assert(
      fc.property(fc.array(piece), (pieces) => {
        expect(proxyOf('https://10.0.0.9', { HTTPS_PROXY, NO_PROXY: `${pieces.join('')},10.0.0.9` })).toBeUndefined();
      }),
      { seed: 1, numRuns: 2_000 },
    );
  });
});
