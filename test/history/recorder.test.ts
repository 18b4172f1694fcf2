import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConfigMap } from '@orrery/api/objects';
import { openRecording } from '@orrery/history';
import { startCluster } from '@orrery/testing';

it('records', async () => {
  const cluster = await startCluster();
  const history = await cluster.recording();
  const made = await cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name: 'a' } });
  const span = await history.span();
  expect(span.last.revision).toBe(Number(made.metadata.resourceVersion));
  await cluster.time.advance('1m');
  const dir = await mkdtemp(join(tmpdir(), 'recording-'));
  await cluster.saveRecording(join(dir, 'a'));
  const file = await openRecording(join(dir, 'a'));
  expect(await file.objectsAt(span.last.revision)).toEqual(await history.objectsAt(span.last.revision));
  expect(await file.changes({ limit: 1e6 })).toEqual(await history.changes({ limit: 1e6 }));
  expect(await file.span()).toEqual(await history.span());
  await rm(dir, { recursive: true });
  await cluster.close();
});
