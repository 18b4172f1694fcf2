import { forEachBounded } from '@orrery/runtime';
import type { RunningServer } from '../../run/servers.ts';
import type { Session } from '../../run/session.ts';
import type { Script, Suite } from '../../run/suite.ts';
import { startConverter } from './converter.ts';
import { startInformers } from './informers.ts';
import { checkLeftovers } from './leftovers.ts';
import { revisionOf, Sequence } from './sequence.ts';

const runningMax = 20;

export const crdLife: Suite = {
  name: 'crd-life',
  // Each script restarts the server.
  concurrency: 1,
  upstreamFlags: { 'enable-priority-and-fairness': 'false' },
  scripts: (scale, usesGo = false) => [
    ...Array.from(
      { length: 5 },
      (_, at): Script => ({
        name: `batch ${at}`,
        run: (session, server) => runBatch(session, server, Math.ceil(80 * scale), usesGo),
      }),
    ),
    { name: 'leftovers', run: checkLeftovers },
  ],
};

/** Sequences share a restart, and the second that upstream takes to end the watches of a changed CRD. */
async function runBatch(session: Session, server: RunningServer, count: number, usesGo: boolean): Promise<void> {
  const converter = await startConverter();
  const sequences = Array.from({ length: count }, (_, at) => new Sequence(session, `s${at}`, converter, server.store));
  const each = (step: (sequence: Sequence) => Promise<void>) => forEachBounded(sequences, runningMax, step);
  try {
    await each(async (sequence) => {
      await sequence.create();
      if (sequence.dice.chance(0.15)) await sequence.delete().then(() => sequence.create());
      for (let stage = 0; stage < 3; stage++) await sequence.evolve();
    });
    await compactAndRestart(session, server);
    await each((sequence) => sequence.reconnect());
    const groups = sequences.map(({ crd }) => crd.group);
    const stopInformers = usesGo ? await startInformers(server.access, groups) : undefined;
    await each((sequence) => sequence.evolve().then(() => sequence.repair())).finally(stopInformers);
    await each((sequence) => sequence.delete());
  } finally {
    converter.close();
  }
}

async function compactAndRestart(session: Session, server: RunningServer): Promise<void> {
  const path = `/api/v1/namespaces/${session.namespace}/configmaps`;
  await server.store.compact(
    Number(revisionOf(await session.prepare({ method: 'POST', path, body: { metadata: { name: 'last' } } }))),
  );
  await server.restart();
  await session.until({ path: '/readyz' }, ({ code }) => code === 200);
}
