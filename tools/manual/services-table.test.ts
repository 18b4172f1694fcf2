import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { type AnyService, services } from '@orrery/cluster';

const path = new URL('../../docs/internals/architecture.md', import.meta.url);

function row({ name, perNode, user, actsAs, follows }: AnyService): string {
  const followed =
    follows === 'everything'
      ? 'everything'
      : (follows ?? []).map(({ resource, ofNode }) => (ofNode ? `its node's ${resource}` : resource)).join(', ');
  const users = [user && `\`${user}\``, actsAs && 'a service account for each controller'].filter(Boolean).join(', ');
  const cells = [`\`${name}\``, perNode ? 'each node' : 'the cluster', users, followed];
  return `| ${cells.map((cell) => cell || '–').join(' | ')} |`;
}

describe('docs/internals/architecture.md', () => {
  it('has the services as they describe themselves', () => {
    const text = readFileSync(path, 'utf8');
    const rows = text.split('\n').filter((line) => /^\| `[\w-]+` \| (each node|the cluster) \|/.test(line));
    expect(rows).toEqual(Object.values<AnyService>(services).map(row));
  });
});
