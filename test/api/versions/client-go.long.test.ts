/** @needs linux, go */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { apiVersionOf, KubernetesRelease, protobufMediaType, ResourceTable, servedRows } from '@orrery/api';
import { plainPod } from '../../support/admission-cluster.ts';
import { HttpsCluster } from '../../support/https-cluster.ts';
import { sampleOf } from '../contract/samples.ts';

const run = promisify(execFile);
const version = '1.37';
const rows = servedRows(ResourceTable.builtIn(KubernetesRelease.of({ kubernetesVersion: version })));
const binding = { apiVersion: 'v1', kind: 'Binding', metadata: { name: 'unbound' }, target: { name: 'node-1' } };
const samples = rows.flatMap(
  (row, i) => sampleOf(row, { name: `sample-${i}`, namespace: 'default', number: i + 1 }) ?? [],
);

let directory: string;
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'orrery-client-go-'));
  await run('go', ['-C', join(import.meta.dirname, 'client-go'), 'build', '-buildvcs=false', '-o', directory]);
}, 600_000);
afterAll(() => rmSync(directory, { recursive: true }));

it.each(['application/json', protobufMediaType])(
  'client-go 0.38 creates, lists and watches every stable kind in %s',
  async (mediaType) => {
    const server = await HttpsCluster.start({ version });
    try {
      const { raw } = server.cluster;
      await raw.post('/api/v1/namespaces/default/serviceaccounts', { metadata: { name: 'default' } });
      await raw.post('/api/v1/namespaces/default/pods', { metadata: binding.metadata, spec: plainPod });

      const running = run(join(directory, 'everykind'), [join(server.folder, 'kubeconfig'), mediaType]);
      running.child.stdin?.end(JSON.stringify([...samples, binding]));

      const expected = rows.map((row) => {
        const verbs = ['list', 'create', 'watch'].filter((verb) => row.verbs.includes(verb));
        return `${apiVersionOf(row)} ${row.kind} ${verbs}`;
      });
      expect((await running).stdout.trim().split('\n').sort()).toEqual(expected.sort());
    } finally {
      await server.stop();
    }
  },
  90_000,
);
