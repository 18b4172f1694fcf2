import { stringify } from 'yaml';
import { patchTypes } from '../../run/api-connection.ts';
import { check, type Subject } from './subject.ts';

const json = 'application/json';
const protobuf = 'application/vnd.kubernetes.protobuf';
const contentTypes = [
  json,
  `${json}; charset=utf-8`,
  'Application/JSON',
  `${json}; utf-8`,
  `${json}, ${json}`,
  '',
  '*/*',
  'application/yaml',
  'text/yaml',
  'application/x-yaml',
  'text/plain',
  'application/x-www-form-urlencoded',
  'application/cbor',
  protobuf,
  patchTypes.merge,
  `${patchTypes.merge}; charset=utf-8`,
  patchTypes.strategic,
];
const shape = (kind: string, version = 'v1') => `${json};as=${kind};g=meta.k8s.io;v=${version}`;
const accepts = [
  json,
  '*/*',
  'application/*',
  'application/yaml',
  'text/yaml',
  'text/html',
  'application/xml',
  'json',
  protobuf,
  `${json};q=0.5`,
  `${json};charset=utf-8`,
  `${json};stream=watch`,
  `${json};as=Table`,
  `${json};v=v1`,
  shape('Table'),
  shape('Table', 'v1beta1'),
  shape('Table', 'v2'),
  shape('PartialObjectMetadata'),
  shape('PartialObjectMetadataList'),
];

export async function mediaTypes(subject: Subject, round: number): Promise<void> {
  const { session } = subject;
  const { dice } = session;
  const name = `item-${round}`;
  const path = `${subject.path}/${name}`;
  const object = subject.object(name, await subject.create(name));
  const writes = [
    { method: 'POST', path: `${subject.path}?dryRun=All`, body: subject.object('new') },
    { method: 'PUT', path: `${path}?dryRun=All`, body: object },
    {
      method: 'PATCH',
      path: `${path}?dryRun=All`,
      body: { metadata: { labels: { a: 'b' } } },
      contentType: patchTypes.merge,
    },
    { method: 'DELETE', path: `${path}?dryRun=All`, body: { dryRun: ['All'] } },
  ];
  const write = dice.pick(writes);
  const contentType = dice.pick(contentTypes);
  const body = dice.pick([write.body, write.body, write.body, stringify(write.body), '']);
  await check(session, `${write.method} as ${contentType}`, { ...write, contentType, body });
  const accept = dice.sample(accepts, 1 + dice.integer(2)).join(', ');
  const include = dice.pick(['', '', '', 'None', 'Object', 'true']);
  const reads = [
    `${path}?includeObject=${include}`,
    `${subject.path}?fieldSelector=metadata.name%3D${name}&includeObject=${include}`,
  ];
  const request = dice.chance(0.6) ? { path: dice.pick([...reads, ...reads, `${path}-missing`]) } : dice.pick(writes);
  await check(session, `accept ${accept}`, { ...request, headers: { accept } });
}

export async function routes(subject: Subject, round: number): Promise<void> {
  const { session, path, root, plural, kind } = subject;
  const { dice } = session;
  const name = `${session.namespace}-${round}`;
  const object = subject.object(name, await subject.create(name));
  const item = `${path}/${name}`;
  const [label, target] = dice.pick(
    Object.entries({
      collection: path + dice.pick(['', '/']),
      object: item + dice.pick(['', '/']),
      status: `${item}/status`,
      'unknown subresource': `${item}/${dice.pick(['spec', 'logs', 'Status'])}`,
      'below a subresource': `${item}/status/conditions`,
      'all namespaces': `${root}/${plural}`,
      'no namespace': `${root}/${plural}/${name}`,
      'other namespace': `${root}/namespaces/default/${plural}/${name}`,
      'no plural': item.replace(plural, dice.pick([kind, kind.toLowerCase()])),
      'other version': item.replace('/v1/', dice.pick(['/v2/', '/v1beta1/', '/'])),
      'other root': item.replace(/^\/apis?/, (prefix) => (prefix === '/api' ? '/apis' : '/api')),
      'odd name': `${path}/${dice.pick(['a%20b', 'a%25b', '%7Bname%7D', 'A', '*'])}`,
    }),
  );
  const method = dice.pick([
    'GET',
    'GET',
    'POST',
    'POST',
    'PUT',
    'PUT',
    'PATCH',
    'PATCH',
    'DELETE',
    'DELETE',
    'HEAD',
    'OPTIONS',
  ]);
  const content = {
    POST: { body: subject.object('new') },
    PUT: { body: object },
    PATCH: { body: {}, contentType: patchTypes.merge },
  }[method];
  await check(session, `${method} ${label}`, {
    method,
    path: `${target}?fieldSelector=metadata.name%3D${name}&dryRun=All`,
    ...content,
  });
}
