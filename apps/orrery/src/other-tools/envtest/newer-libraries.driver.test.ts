import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { newerLibrariesWarning } from './newer-libraries.driver.ts';

const project = mkdtempSync(join(tmpdir(), 'orrery-go-'));
afterAll(() => rmSync(project, { recursive: true }));

it.each([
  ['require (\r\n\tk8s.io/api v0.37.1 // indirect\r\n)', '1.36', /get 1.36.*--kubernetes-version 1.37/],
  ['require k8s.io/api v0.37.1', '1.37', /^$/],
  ['require k8s.io/api v0.37.1\nreplace k8s.io/api => k8s.io/api v0.35.0', '1.36', /^$/],
  ['// require k8s.io/api v0.37.1', '1.36', /^$/],
  ['require k8s.io/api v0.99.0', undefined, /1.99.*fields$/],
])('for %j and the version %s, the warning matches %s', (text, kubernetesVersion, expected) => {
  writeFileSync(join(project, 'go.mod'), text);
  expect(newerLibrariesWarning(join(project, 'internal'), { kubernetesVersion }) ?? '').toMatch(expected);
});
