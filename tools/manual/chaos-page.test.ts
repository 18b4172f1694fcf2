import { expect, it } from '@jest/globals';
import { readyExperiments } from '@orrery/chaos';
import { MarkdownPage } from './markdown-page.ts';

it('the guide to fault injection names each built-in experiment', () => {
  const { codeSpans } = new MarkdownPage('docs/guides/chaos.md');
  const names = Object.keys(readyExperiments());
  expect(names.filter((name) => !codeSpans.includes(name))).toEqual([]);
});
