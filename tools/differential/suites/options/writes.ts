import { patchTypes } from '../../run/api-connection.ts';
import { check, mergePatch, otherUid, type Subject, someOf, withQuery } from './subject.ts';

export const writeOptions = {
  dryRun: ['All', 'All', 'All', '', 'all', 'true', 'server', 'None', 'All,All'],
  fieldManager: ['ci', 'my tool', '', 'größe', 'a\tb', 'm'.repeat(128), 'm'.repeat(129), 'helm/v4'],
  fieldValidation: ['Strict', 'Warn', 'Ignore', '', 'strict', 'true'],
  force: ['true', 'false', '', 'yes', '0', 'False'],
  pretty: ['true', 'yes'],
  timeout: ['30s', '1m30s', '30', '', 'soon'],
};

/** Each kind of write with random options, and whether it was stored. */
export async function writes(subject: Subject, round: number): Promise<void> {
  const { session } = subject;
  const { dice } = session;
  const name = `item-${round}`;
  const path = `${subject.path}/${name}`;
  const verb = dice.pick(['create', 'update', 'status', 'merge', 'json', 'apply', 'apply'] as const);
  const identity = verb === 'create' ? {} : await subject.create(name);
  const labels = { round: `r${round}` };
  const extra = dice.chance(0.3) ? { colour: 'red' } : {};
  const body = subject.object(name, { ...identity, labels }, extra);
  const request = {
    create: { method: 'POST', path: subject.path, body },
    update: { method: 'PUT', path, body },
    status: { method: 'PUT', path: `${path}/status`, body },
    merge: mergePatch(path, { metadata: { labels }, ...extra }),
    json: {
      method: 'PATCH',
      path,
      contentType: patchTypes.json,
      body: [{ op: 'add', path: '/metadata/labels', value: labels }],
    },
    apply: { method: 'PATCH', path, contentType: patchTypes.apply, body },
  }[verb];
  const query = round === 0 ? { dryRun: '' } : someOf(dice, writeOptions, 3);
  const manager = verb === 'apply' && dice.chance(0.8) && { fieldManager: 'applier' };
  const mask = (text: string) => text.replace(/(resourceVersion\\+":\\+")\d+/g, '$1<revision>');
  await check(session, verb, { ...request, mask, path: withQuery(request.path, { ...manager, ...query }) });
  if ('dryRun' in query) await check(session, `after ${verb}`, { path });
}

/** An object that is not the one which the path names. */
export async function addresses(subject: Subject, round: number): Promise<void> {
  const { session } = subject;
  const { dice, namespace } = session;
  const name = `item-${round}`;
  const identity = dice.chance(0.6) ? await subject.create(name) : {};
  const metadata = someOf(
    dice,
    {
      name: [`other-${round}`, '', name.toUpperCase(), name],
      namespace: ['default', '', namespace],
      uid: [otherUid, ''],
      resourceVersion: ['1', '', '0'],
    },
    2,
  );
  const collection = dice.chance(0.15) ? subject.path.replace(`/${namespace}/`, '/missing/') : subject.path;
  const path = `${collection}/${name}`;
  const body = subject.object(name, { ...identity, ...metadata });
  const request = dice.pick([
    { method: 'POST', path: collection, body: subject.object(name, metadata) },
    { method: 'PUT', path, body },
    { method: 'PUT', path, body },
    { method: 'PUT', path: `${path}/status`, body },
    mergePatch(path, { metadata }),
    { method: 'PATCH', path: `${path}?fieldManager=applier`, contentType: patchTypes.apply, body },
  ]);
  await check(session, `${request.method} ${JSON.stringify(metadata)}`, request);
}
