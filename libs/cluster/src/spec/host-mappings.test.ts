import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { UsageError } from '../cluster-plan/usage-error.ts';
import { nodeMount, publishedPort } from './host-mappings.ts';

it.each([
  ['8080:80', { address: '127.0.0.1', hostPort: 8080, nodePort: 80, protocol: 'tcp' }],
  ['node-2=0.0.0.0:53:5353/UDP', { node: 'node-2', address: '0.0.0.0', hostPort: 53, nodePort: 5353, protocol: 'udp' }],
  ['[::1]:1:2', { address: '::1', hostPort: 1, nodePort: 2, protocol: 'tcp' }],
])('reads --publish %s', (text, port) => {
  expect(publishedPort(text)).toEqual(port);
});

it.each(['80', '0:80', '80:65536', 'localhost:1:2', '1:2/sctp'])('rejects --publish %s', (text) => {
  expect(() => publishedPort(text)).toThrow(UsageError);
});

it('keeps any host path of --node-mount as it is', async () => {
  await fc.assert(
    fc.property(fc.string(), (name) => {
      expect(nodeMount(`node-1=/${name}:/srv//site/:ro`)).toEqual({
        node: 'node-1',
        hostPath: `/${name}`,
        nodePath: '/srv/site',
        readOnly: true,
      });
    }),
  );
});

it('parses any text, or rejects it as a usage error', async () => {
  const texts = fc.string({ unit: fc.constantFrom('80', ':', '/', '=', '[', ']', '.', 'udp', 'ro') });
  await fc.assert(
    fc.property(texts, fc.constantFrom(publishedPort, nodeMount), (text, parse) => {
      try {
        return 'node' in parse(text);
      } catch (error) {
        return error instanceof UsageError;
      }
    }),
  );
});
