import { type JsonRecord, valueAt } from '../../run/json-path.ts';
import type { Session } from '../../run/session.ts';
import type { Script } from '../../run/suite.ts';
import { particulars } from '../fields/particulars.ts';
import { readSamples, type Sample } from '../fields/samples.ts';
import { check, mergePatch, rootOf, withQuery } from './subject.ts';

const commonFields = ['metadata.namespace', 'name'];
const otherFields = [
  'status.phase',
  'status.replicas',
  'status.successful',
  'spec.nodeName',
  'spec.host',
  'spec.type',
  'type',
  'reason',
  'source',
  'involvedObject.name',
  'regarding.name',
  'spec.signerName',
  'spec.unschedulable',
  'spec.driver',
];

/** For one sample of each stored kind: its field selectors, an update before it exists, and the response to its deletion. */
export function kindScripts(): Script[] {
  const stored = readSamples().filter(({ resource }) => resource.verbs.includes('delete'));
  return [...Map.groupBy(stored, ({ object }) => `${object.apiVersion}/${object.kind}`)].flatMap(([name, [sample]]) =>
    sample ? { name: `kinds/${name}`, run: (session) => run(session, sample) } : [],
  );
}

async function run(session: Session, { resource, object }: Sample): Promise<void> {
  const { dice, namespace } = session;
  const { mask, isSettled } = particulars[resource.kind] ?? {};
  const body: JsonRecord = JSON.parse(JSON.stringify(object).replaceAll('$NAMESPACE', namespace));
  const collection = `${rootOf(String(body.apiVersion))}${resource.namespaced ? `/namespaces/${namespace}` : ''}/${resource.resource}`;
  const name = String(valueAt(body, 'metadata', 'name'));
  const path = `${collection}/${name}`;
  await check(session, 'update before creation', { method: 'PUT', path: `${path}?dryRun=All`, body, mask });
  await session.prepare({ method: 'POST', path: collection, body });
  if (isSettled) await session.until({ path }, (response) => isSettled(response.body));
  for (const field of [...commonFields, ...dice.sample(otherFields, 2)])
    await check(session, field, {
      path: withQuery(collection, { fieldSelector: `metadata.name=${name},${field}!=x` }),
      mask,
    });
  if (resource.kind === 'CertificateSigningRequest') await approvals(session, path);
  await check(session, 'precondition', { method: 'DELETE', path, body: { preconditions: { resourceVersion: '1' } } });
  await check(session, 'foreground', {
    method: 'DELETE',
    path: `${path}?dryRun=All&propagationPolicy=Foreground`,
    mask,
  });
  await check(session, 'delete', { method: 'DELETE', path, mask });
}

async function approvals(session: Session, path: string): Promise<void> {
  const { dice } = session;
  const condition = () => ({
    type: dice.pick(['Approved', 'Approved', 'Denied', 'Failed', 'approved', '']),
    status: dice.pick(['True', 'True', 'True', 'False', 'true', undefined]),
  });
  for (let round = 0; round < 30; round++) {
    if (round === 15)
      await check(
        session,
        'approve',
        mergePatch(`${path}/approval`, { status: { conditions: [{ type: 'Approved', status: 'True' }] } }),
      );
    const subresource = dice.pick(['approval', 'approval', 'status']);
    const conditions = Array.from({ length: dice.pick([0, 1, 1, 2]) }, condition);
    await check(session, subresource, mergePatch(`${path}/${subresource}?dryRun=All`, { status: { conditions } }));
  }
}
