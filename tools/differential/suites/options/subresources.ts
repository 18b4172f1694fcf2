import type { JsonRecord } from '../../run/json-path.ts';
import { deleteOptions } from './deletions.ts';
import { check, containers, identityOf, mergePatch, otherUid, podSpec, Subject, someOf, withQuery } from './subject.ts';
import { writeOptions } from './writes.ts';

/** Sends the body to a subresource, sometimes with options or mistaken metadata. */
function send({ session }: Subject, method: string, path: string, name: string, body: JsonRecord): Promise<unknown> {
  const { dice } = session;
  const mistakes = {
    name: ['other', ''],
    namespace: ['default', session.namespace],
    uid: [otherUid],
    resourceVersion: ['1'],
    colour: ['red'],
  };
  const metadata = { name, ...(dice.chance(0.25) && someOf(dice, mistakes, 1)) };
  const query = dice.chance(0.3) ? someOf(dice, writeOptions, 2) : {};
  return check(session, `${method} ${name}`, { method, path: withQuery(path, query), body: { metadata, ...body } });
}

export async function scales(subject: Subject, round: number): Promise<void> {
  const { session } = subject;
  const name = `item-${round}`;
  const path = `${subject.path}/${name}/scale`;
  await subject.create(name);
  const spec = { replicas: session.dice.pick([0, 1, 3, 50, -1, null, '3']) };
  await send(subject, 'PUT', path, name, { apiVersion: 'autoscaling/v1', kind: 'Scale', spec });
  await check(session, 'read', { path });
}

export async function evictions(pods: Subject, round: number): Promise<void> {
  const { session } = pods;
  const { dice } = session;
  const pick = <T>(usual: T, ...others: T[]) => (round === 0 ? usual : dice.pick([usual, ...others]));
  const budgets = await Subject.of(session, 'PodDisruptionBudget');
  const name = `item-${round}`;
  const path = `${pods.path}/${name}`;
  await pods.create(name, { labels: pick<object>({ app: 'web' }, { app: 'web' }, {}) });
  const status = {
    phase: pick('Running', 'Running', 'Running', 'Running', 'Pending', 'Succeeded'),
    conditions: [{ type: 'Ready', status: pick('True', 'False') }],
  };
  const identity = identityOf(await session.prepare(mergePatch(`${path}/status`, { status })));
  for (const budget of pick(['a'], ['a'], ['a'], ['a'], ['a', 'b'], [])) {
    const selector = pick<unknown>(
      {},
      { matchLabels: { app: 'web' } },
      { matchExpressions: [{ key: 'tier', operator: 'DoesNotExist' }] },
      null,
    );
    await budgets.create(
      budget,
      {},
      {
        spec: {
          minAvailable: 1,
          selector,
          unhealthyPodEvictionPolicy: pick(undefined, 'AlwaysAllow', 'IfHealthyBudget'),
        },
      },
    );
    const counts = {
      observedGeneration: pick(1, 1, 1, 0),
      disruptionsAllowed: pick(0, 1, 2),
      currentHealthy: pick(1, 0, 3),
      desiredHealthy: pick(1, 0, 2),
    };
    await session.prepare(mergePatch(`${budgets.path}/${budget}/status`, { status: counts }));
  }
  if (round === 0)
    await check(session, 'empty selector', { method: 'POST', path: `${path}/eviction`, body: { metadata: { name } } });
  if (dice.chance(0.1)) await session.prepare({ method: 'DELETE', path });
  const options = deleteOptions(dice, identity);
  // Upstream retries a conflict for ten seconds, unless the client has set the revision.
  if (options.preconditions) options.preconditions = { ...identity, ...options.preconditions };
  await send(pods, 'POST', `${path}/eviction`, name, {
    apiVersion: pick('policy/v1', 'policy/v1beta1'),
    kind: 'Eviction',
    deleteOptions: pick(undefined, options),
  });
  await check(session, 'pod', { path });
  await check(session, 'budgets', { method: 'DELETE', path: budgets.path });
}

export async function bindings(pods: Subject, round: number): Promise<void> {
  const { session } = pods;
  const { dice } = session;
  const name = `item-${round}`;
  const path = `${pods.path}/${name}`;
  const spec = {
    ...podSpec,
    ...dice.pick([{}, {}, {}, { nodeName: 'node-1' }, { schedulingGates: [{ name: 'example.com/wait' }] }]),
  };
  await pods.create(name, { finalizers: dice.pick([[], ['example.com/hold']]) }, { spec });
  if (dice.chance(0.15)) await session.prepare({ method: 'DELETE', path });
  const target = {
    name: dice.pick(['node-1', 'node-2', 'node-2', 'Node 3', '']),
    kind: dice.pick(['Node', 'Node', 'Node', undefined, 'node']),
  };
  const copied = dice.chance(0.2) && { metadata: { name, labels: { a: 'b' }, annotations: { c: 'd' } } };
  await send(pods, 'POST', dice.pick([`${path}/binding`, pods.path.replace(/pods$/, 'bindings')]), name, {
    target,
    ...copied,
  });
  await check(session, 'pod', { path });
}

export async function tokens(pods: Subject, round: number): Promise<void> {
  const { session } = pods;
  const { dice } = session;
  if (round === 0) for (const subject of [pods, await Subject.of(session, 'Secret')]) await subject.create('bound');
  const reference = {
    kind: dice.pick(['Pod', 'Secret']),
    name: 'bound',
    ...someOf(
      dice,
      {
        apiVersion: ['v1', 'v1', 'core/v1'],
        kind: ['Node', 'pod', 'ConfigMap', ''],
        name: ['missing', ''],
        uid: [otherUid, ''],
      },
      1,
    ),
  };
  const spec = {
    audiences: ['vault'],
    ...someOf<unknown>(
      dice,
      {
        audiences: [['a', 'b'], [''], 'vault'],
        expirationSeconds: [600, 599, 0, -1, 86_400, 2 ** 32, 2 ** 32 + 1, '1h', null],
        boundObjectRef: [reference],
      },
      2,
    ),
  };
  const name = dice.chance(0.9) ? 'default' : 'missing';
  await send(pods, 'POST', pods.path.replace(/pods$/, `serviceaccounts/${name}/token`), name, { spec });
}

/** The pods have no node, so the server dials nothing. */
export async function connections(pods: Subject, round: number): Promise<void> {
  const { session } = pods;
  const { dice } = session;
  if (round === 0) {
    const named = (name: string) => containers.map((container) => ({ ...container, name }));
    await pods.create('one', {}, { spec: podSpec });
    await pods.create(
      'two',
      {},
      { spec: { ...podSpec, containers: [...containers, ...named('proxy')], initContainers: named('init') } },
    );
  }
  const container = ['app', 'init', 'missing', ''];
  const log = {
    container,
    tailLines: ['10', '0', '-1', 'all'],
    limitBytes: ['1024', '0', '1Mi'],
    sinceSeconds: ['60', '0', '5m'],
    sinceTime: ['2020-01-01T00:00:00Z', '2020-01-01T00:00:00Z', '2020-01-01', ''],
    previous: ['true', 'no'],
    stream: ['Stdout', 'both'],
  };
  const streams = { container, command: ['ls', ''], stdout: ['true', 'false'], tty: ['true'] };
  const [subresource, options] = dice.pick<[string, Record<string, string[]>]>([
    ['log', log],
    ['log', log],
    ['log', log],
    ['exec', streams],
    ['attach', streams],
    ['portforward', { ports: ['80', '80,443', 'http', '8080:80', '70000'] }],
  ]);
  const path = withQuery(
    `${dice.pick(['one', 'one', 'two', 'two', 'missing'])}/${subresource}`,
    someOf(dice, options, 3),
  );
  await check(session, path, {
    method: dice.pick(['GET', 'GET', 'GET', 'GET', 'GET', 'POST', 'PUT']),
    path: `${pods.path}/${path}`,
  });
}
