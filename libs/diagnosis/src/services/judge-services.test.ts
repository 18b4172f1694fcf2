import { expect, it } from '@jest/globals';
import type { Examination, ExaminedHost, ExaminedInstance, HealthReason } from './examined-cluster.ts';
import { judgeServices } from './judge-services.ts';
import { serviceProblemLines } from './problem-lines.ts';

type Change = Partial<ExaminedInstance> & Partial<Examination>;

const services = ['nats', 'storage', 'apiserver', 'scheduler', 'dns'];
const twice = (...round: (number | null)[]) => ({ responseTimes: [round, round] });
const unhealthy = (message: string, reason?: HealthReason) => ({ healthy: false, message, reason });
const silent = { ...unhealthy('does not answer', 'Unresponsive'), ...twice(null, null, null, null) };
const slow = twice(900, 900, 900, 900);
const showing = (kind: string, ageMs = 0) => ({ symptoms: [{ kind, detail: 'detail', ageMs }] });
const everywhere = (service: string, change: Change) =>
  Object.fromEntries([1, 2, 3].map((number) => [`${service}-${number}`, change]));

/** Three healthy servers, but for the changes. */
function servers(changes: Record<string, Change>, ofHosts: Record<string, Partial<ExaminedHost>> = {}): ExaminedHost[] {
  return [1, 2, 3].map((number) => ({
    node: `host-${number}`,
    isServer: true,
    clockOffsetMs: 0,
    instances: services.map((service, processId) => {
      const instance = `${service}-${number}`;
      const change = changes[instance];
      const probes = service === 'nats' ? {} : { responseTimes: [[3, 3, 4, 4]] };
      const examination = { crashAges: [], symptoms: [], ...probes, ...change };
      return { service, instance, state: 'running', processId, healthy: true, message: '', ...change, examination };
    }),
    ...ofHosts[`host-${number}`],
  }));
}

const causesOf = (hosts: ExaminedHost[]) =>
  judgeServices(hosts)
    .filter(({ isCause }) => isCause)
    .map(({ reason, instances, host }) => `${reason} ${instances.join() || (host ?? '')}`.trim());

it.each<[string, Record<string, Change>, string[]]>([
  ['a healthy cluster', {}, []],
  [
    'one pause of a process',
    {
      'dns-1': {
        responseTimes: [
          [null, null, null, null],
          [3, 3, 3, 3],
        ],
      },
    },
    [],
  ],
  [
    'a frozen instance',
    { 'apiserver-2': silent, 'scheduler-1': showing('requests-fail') },
    ['Unresponsive apiserver-2'],
  ],
  ['a slow instance', { 'dns-2': slow }, ['Slow dns-2']],
  ['several slow instances', { 'dns-2': slow, 'apiserver-1': slow, 'dns-1': showing('requests-slow') }, []],
  ['API servers that are all slow', everywhere('apiserver', showing('responses-slow')), []],
  ['lost messages', { 'dns-3': twice(null, 4, null, 5) }, ['LosesMessages dns-3']],
  [
    'a frozen NATS server',
    { 'nats-2': unhealthy('does not answer', 'Unresponsive'), 'dns-2': silent, 'storage-2': silent, 'dns-3': silent },
    ['Unresponsive nats-2', 'Unresponsive dns-3'],
  ],
  [
    'an API server that fails requests',
    { 'apiserver-3': showing('responses-fail'), ...everywhere('scheduler', showing('requests-fail')) },
    ['RequestsFailing apiserver-3'],
  ],
  [
    'a leader that cannot renew its Lease',
    {
      ...everywhere('scheduler', unhealthy('no instance leads', 'Leaderless')),
      'scheduler-2': showing('requests-conflict'),
    },
    ['RequestsFailing scheduler-2'],
  ],
  [
    'a crash of the leader',
    { ...everywhere('scheduler', unhealthy('no instance leads', 'Leaderless')), 'scheduler-2': { crashAges: [4_000] } },
    ['Restarted scheduler-2'],
  ],
  [
    'a crash of the leader, which is back as a standby',
    {
      ...everywhere('scheduler', unhealthy('no instance leads', 'Leaderless')),
      'scheduler-2': { ...unhealthy('no instance leads', 'Leaderless'), crashAges: [4_000] },
    },
    ['Restarted scheduler-2'],
  ],
  [
    'a partitioned NATS server',
    {
      ...everywhere('nats', { ...unhealthy('JetStream has no leader'), hasRoutes: true }),
      'nats-2': { hasRoutes: false },
    },
    ['Partitioned nats-2'],
  ],
  [
    'the catch-up after a trouble',
    { 'storage-3': { troubleAgeMs: 3_000 }, 'nats-1': unhealthy('behind'), 'dns-2': showing('watches-late') },
    [],
  ],
  ['one failed health check', { 'dns-2': unhealthy('cannot listen') }, ['Unhealthy dns-2']],
  ['several clients that fail at once', everywhere('dns', showing('requests-fail')), []],
  ['a client without responses', { 'dns-1': showing('requests-unanswered') }, []],
  ['a crash loop', { 'dns-1': { state: 'restarting', healthy: false, crashAges: [9, 5, 1] } }, ['CrashLoop dns-1']],
  [
    'a slow disk',
    { 'storage-1': showing('disk-slow'), ...everywhere('apiserver', showing('responses-slow')) },
    ['DiskFailing storage-1'],
  ],
  [
    'an old symptom beside a new one',
    { 'apiserver-1': showing('responses-fail', 9_000), 'dns-1': showing('watches-fail') },
    ['WatchesFailing dns-1'],
  ],
  ['a skewed instance', { 'dns-1': { clockOffsetMs: -300_000, ...showing('watches-late') } }, ['ClockSkew dns-1']],
  [
    'a full disk',
    { 'storage-1': unhealthy('the disk is full', 'DiskFull'), 'storage-2': unhealthy('no leader is known') },
    ['DiskFailing storage-1'],
  ],
  ['a standby without a leader', { 'scheduler-1': unhealthy('no instance leads', 'Leaderless') }, []],
  ['a full disk of an earlier release', { 'storage-1': unhealthy('the disk is full') }, ['Unhealthy storage-1']],
  ['a frozen NATS server of an earlier release', { 'nats-1': unhealthy('does not answer') }, ['Unhealthy nats-1']],
  ['a reason of a later release', { 'dns-1': unhealthy('hot', 'Overheated' as HealthReason) }, ['Unhealthy dns-1']],
  ['a symptom of a later release', { 'dns-1': showing('constructor') }, []],
])('%s, however its messages are worded', (_, changes, causes) => {
  expect(causesOf(servers(changes))).toEqual(causes);
  for (const message of ['reworded', 'does not answer', 'the disk is full', 'no instance leads']) {
    const reworded = Object.entries(changes).map(([instance, change]) => [instance, { ...change, message }]);
    expect(causesOf(servers(Object.fromEntries(reworded)))).toEqual(causes);
  }
});

it('names who is missing from a lost quorum, before what follows from it', () => {
  const changes = { 'storage-1': unhealthy('no leader'), 'storage-2': silent };
  const hosts = servers(changes, { 'host-3': { instances: [], trouble: { message: 'timeout' } } });
  expect(serviceProblemLines(judgeServices(hosts))).toEqual([
    'Storage has lost its quorum, so writes fail: it needs 2 of its 3 members. Missing: storage-2, the member on host-3.',
    'The host host-3 is unreachable: timeout',
    "Orrery's storage (storage-2) is unhealthy: does not answer. Its process runs, so it is frozen, or cut off from NATS.",
    '',
    'This may follow from that:',
    "Orrery's storage (storage-1) is unhealthy: no leader.",
  ]);
});

it('claims no lost quorum while a member works, although two launchers are silent', () => {
  const frozen = { instances: [], trouble: { message: 'timeout', isUp: true } };
  expect(causesOf(servers({}, { 'host-2': frozen, 'host-3': frozen }))).toEqual([
    'LauncherUnresponsive host-2',
    'LauncherUnresponsive host-3',
  ]);
});

it("blames the host whose clock differs from most, also if it is the asking one's", () => {
  const behind = { clockOffsetMs: -60_000 };
  expect(causesOf(servers({}, { 'host-2': behind }))).toEqual(['ClockSkew host-2']);
  expect(serviceProblemLines(judgeServices(servers({}, { 'host-2': behind, 'host-3': behind })))).toEqual([
    "The clock of the host host-1 is 60 s ahead of the other hosts'; synchronize the hosts with NTP.",
  ]);
});

it('names the load of a busy host instead of its slow instance, but still a frozen one', () => {
  const busy = { 'host-1': { overload: 'a load average of 12 on 2 CPUs' } };
  expect(judgeServices(servers({ 'dns-1': slow }, busy))).toMatchObject([
    {
      isCause: false,
      sentence: 'The host host-1 is overloaded, with a load average of 12 on 2 CPUs, so these are slow: dns-1.',
    },
  ]);
  expect(causesOf(servers({ 'dns-1': silent, 'dns-2': slow }, busy))).toEqual(['Unresponsive dns-1', 'Slow dns-2']);
});
