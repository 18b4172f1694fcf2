import { readFileSync, writeFileSync } from 'node:fs';
import { beforeAll, expect, it } from '@jest/globals';
import { alertReference } from './alert-reference.ts';
import { declaredHelpTexts } from './declared-help-texts.ts';
import { diagnosisReference } from './diagnosis-reference.ts';
import { metricReference } from './metric-reference.ts';
import { type ServedMetric, servedMetrics } from './served-metrics.ts';

let metrics: ServedMetric[];
beforeAll(async () => {
  metrics = await servedMetrics();
});

it.each([
  ['metrics', () => metricReference(metrics)],
  ['alerts', alertReference],
  ['diagnosis', diagnosisReference],
])('the reference of %s is current; UPDATE_GOLDEN=1 writes it', (name, generate) => {
  const path = new URL(`../../docs/reference/${name}.md`, import.meta.url);
  if (process.env.UPDATE_GOLDEN) writeFileSync(path, generate());
  expect(readFileSync(path, 'utf8')).toBe(generate());
});

it('finds every metric that the sources declare; add a missing one to optional-metrics.ts', () => {
  const declared = declaredHelpTexts();
  expect(declared.length).toBeGreaterThan(150);
  expect(declared.filter(({ text }) => !metrics.some(({ help }) => help.startsWith(text)))).toEqual([]);
});
