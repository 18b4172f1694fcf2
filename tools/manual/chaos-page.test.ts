import { expect, it } from '@jest/globals';
import { faultKinds, readyExperiments } from '@orrery/chaos';
import { MarkdownPage } from './markdown-page.ts';

it('the guide to fault injection names each fault and each built-in experiment', () => {
  const { codeSpans } = new MarkdownPage('docs/guides/chaos.md');
  const names = [...Object.keys(faultKinds), ...Object.keys(readyExperiments())];
  expect(names.filter((name) => !codeSpans.includes(name))).toEqual([]);
});
