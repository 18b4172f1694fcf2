import { createInterface } from 'node:readline';
import type { Dice } from '../../run/dice.ts';
import { valueAt } from '../../run/json-path.ts';
import { check, identityOf, mergePatch, type Subject, someOf, withQuery } from './subject.ts';

/** Creates three objects in the first round. Returns a revision that the watch cache has reached. */
async function populate(subject: Subject, round: number): Promise<string> {
  if (round === 0)
    for (const [name, labels] of Object.entries({ a: { app: 'web', i: '1' }, b: { app: 'db', i: '' }, c: { i: '10' } }))
      await subject.create(name, { labels });
  const { body } = await subject.session.until(
    { path: `${subject.path}/c?resourceVersion=0` },
    ({ code }) => code === 200,
  );
  return identityOf(body).resourceVersion;
}

export async function lists(subject: Subject, round: number): Promise<void> {
  const { session, path } = subject;
  const { dice } = session;
  const revision = await populate(subject, round);
  const token = String(valueAt(await session.prepare({ path: `${path}?limit=1` }), 'metadata', 'continue'));
  const query = someOf(
    dice,
    {
      limit: ['1', '2', '2', '3', '500', '0', '-1', '', '1.5', '99999999999999999999'],
      continue: [token, token, token, '', 'true', 'null', 'next page', '2', 'e30', 'e30='],
      resourceVersion: [revision, revision, revision, '0', '0', '', 'latest', '-1'],
      resourceVersionMatch: ['Exact', 'NotOlderThan', 'exact', ''],
      labelSelector: ['app', 'i!=1'],
      ...someOf(
        dice,
        {
          timeoutSeconds: [['30', '30s', '']],
          sendInitialEvents: [['true', 'false']],
          allowWatchBookmarks: [['true']],
          watch: [['false', '0', 'False']],
        },
        1,
      ),
    },
    3,
  );
  await check(session, Object.keys(query).join(), { path: withQuery(dice.chance(0.15) ? `${path}/a` : path, query) });
}

function labelRequirement(dice: Dice): string {
  const key = dice.pick(
    dice.chance(0.85)
      ? ['app', 'i', 'i', 'example.com/tier', 'in']
      : ['', 'a/b/c', '-a', 'Example.com/a', '"app"', 'k'.repeat(64)],
  );
  const value = () =>
    dice.pick(
      dice.chance(0.85)
        ? ['web', 'db', '1', '5', '']
        : ['web*', "'web'", 'a b', '-1', 'a/b', 'größe', '9'.repeat(20), 'v'.repeat(64)],
    );
  const values = Array.from({ length: dice.integer(4) }, value).join(dice.pick([',', ', ']));
  return dice.pick(
    dice.chance(0.8)
      ? [
          key,
          `!${key}`,
          `${key} in (${values})`,
          `${key} notin (${values})`,
          ...['=', '==', ' != ', '>', '<'].map((operator) => key + operator + value()),
        ]
      : [
          `${key} in ${values}`,
          `${key} in (${values}`,
          `${key} not in (${values})`,
          `${key} In (${values})`,
          `!${key}=web`,
          ...[':', ': ', '>=', '=~', '==='].map((operator) => key + operator + value()),
        ],
  );
}

function fieldRequirement(dice: Dice): string {
  const field = dice.pick(
    dice.chance(0.7)
      ? ['metadata.name', 'metadata.namespace']
      : ['spec.replicas', 'status.phase', 'spec.nodeName', 'type', '.metadata.name', 'metadata.labels.app', ''],
  );
  const operator = dice.pick(dice.chance(0.85) ? ['=', '==', '!='] : [' = ', ' in ', '>', '', '===']);
  return field + operator + dice.pick(['a', 'b', '', '1', 'Pending', 'node-1', 'a*', 'a/b', 'a\\,b', 'a\\.b']);
}

export async function selectors(subject: Subject, round: number): Promise<void> {
  const { session, path } = subject;
  const { dice } = session;
  if (round === 0) await populate(subject, round);
  const joined = (requirement: (dice: Dice) => string) =>
    Array.from({ length: 1 + dice.integer(2) }, () => requirement(dice)).join(
      dice.chance(0.85) ? ',' : dice.pick([', ', ' && ', ';', ',,']),
    );
  const labelSelector = round === 0 ? 'i in ()' : joined(labelRequirement);
  await check(session, `labels ${labelSelector}`, { path: withQuery(path, { labelSelector }) });
  if (round % 2 === 1) return;
  const fieldSelector = joined(fieldRequirement);
  await check(session, `fields ${fieldSelector}`, { path: withQuery(path, { fieldSelector }) });
}

/** A watch with random options, and its events up to the removal of its object. */
export async function watches(subject: Subject, round: number): Promise<void> {
  const { session } = subject;
  const { dice } = session;
  const name = `item-${round}`;
  const item = `${subject.path}/${name}`;
  const { resourceVersion } = await subject.create(name, { labels: { app: 'web' } });
  await session.prepare({ path: withQuery(item, { resourceVersion }) });
  const query = someOf(
    dice,
    {
      watch: ['1', 'True', 'yes', ''],
      resourceVersion: [resourceVersion, resourceVersion, '0', '', 'now'],
      resourceVersionMatch: ['NotOlderThan', 'Exact', ''],
      sendInitialEvents: ['true', 'false'],
      timeoutSeconds: ['60', '0', '1m'],
      labelSelector: ['app=web', 'app', 'app in web'],
      limit: ['1', 'one'],
    },
    2,
  );
  const path = withQuery(subject.path, { watch: 'true', fieldSelector: `metadata.name=${name}`, ...query });
  const response = await session.connection.open({ path });
  try {
    if (response.statusCode !== 200) {
      await check(session, `watch ${round}`, { path });
      return;
    }
    await session.prepare(mergePatch(item, { metadata: { labels: { app: 'db' } } }));
    await session.prepare({ method: 'DELETE', path: `${item}?gracePeriodSeconds=0` });
    const events: unknown[] = [];
    for await (const line of createInterface(response)) {
      events.push(JSON.parse(line));
      if (valueAt(events.at(-1), 'type') === 'DELETED') break;
    }
    session.observe(`watch ${round}`, events);
  } finally {
    response.destroy();
  }
}
