import { expect, it } from '@jest/globals';
import { commandReference, commandReferencePath } from './command-reference.ts';
import { MarkdownPage } from './markdown-page.ts';

it('the command-line reference is current; `npm run command-reference` writes it', () => {
  expect(new MarkdownPage(commandReferencePath).text).toBe(commandReference());
});

it('it has flags with their defaults, and no internal commands', () => {
  expect(commandReference()).toMatch(/^\| `--bus auto\\\|nats\\\|memory` \| .*\(default auto\) \|$/m);
  expect(commandReference()).not.toContain('as-etcd');
});
