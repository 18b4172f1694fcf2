import type { TestCluster } from '@orrery/testing';
import type { Page } from 'playwright-core';
import { waitInPage } from './browser.ts';

export const hostile = '<img src=x onerror=alert(1)><script>alert(2)</script>';
export const password = 'correct-horse-battery';

export function deployment(name: string, replicas: number, namespace = 'default') {
  const labels = { app: name };
  const containers = [{ name, image: `${name}:1`, resources: { requests: { cpu: '10m' } } }];
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name, namespace, labels },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  };
}

export function configMap(name: string, data: Record<string, string> = {}, namespace = 'default') {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace }, data };
}

export const planets = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'planets.example.com' },
  spec: {
    group: 'example.com',
    scope: 'Namespaced',
    names: { plural: 'planets', kind: 'Planet' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
        additionalPrinterColumns: [{ name: 'Moons', type: 'integer', jsonPath: '.spec.moons' }],
      },
    ],
  },
};

export function planet(name: string, moons: number, namespace = 'default') {
  return { apiVersion: 'example.com/v1', kind: 'Planet', metadata: { name, namespace }, spec: { moons } };
}

export async function lastRevision(cluster: TestCluster): Promise<number> {
  return (await (await cluster.recording()).span()).last.revision;
}

/** Waits until the list's rows begin with these texts, which are those of their cells with spaces between them. */
export async function expectRows(page: Page, rows: readonly string[]): Promise<void> {
  const shown = `[...document.querySelectorAll('[role=rowgroup] [role=row]')].map((row) => [...row.children].map((cell) => cell.textContent).join(' '))`;
  const matches = `(rows, shown) => rows.length === shown.length && rows.every((row, index) => shown[index].startsWith(row))`;
  await waitInPage(page, shown, `(${matches}).bind(null, ${JSON.stringify(rows)})`);
}
