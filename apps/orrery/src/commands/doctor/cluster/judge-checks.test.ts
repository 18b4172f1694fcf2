import { expect, it } from '@jest/globals';
import { judgeChecks } from './judge-checks.ts';
import { type BuiltIn, omittedPairs, peersMax, planChecks, type Server } from './plan-checks.ts';
import { parseObservations } from './pod-scripts.ts';

const serversOn = (nodes: readonly string[]): Server[] =>
  nodes.map((node, at) => ({ node, name: `server-${at}`, podIp: `10.244.${at}.2`, clusterIp: `10.96.1.${at}` }));
const builtIns = (['dns', 'api', 'ingress'] as const).map(
  (step, at): BuiltIn => ({ step, address: `10.96.0.${at}:1`, endpoints: [{ address: `192.0.2.1:${at}`, node: 'a' }] }),
);

/** The results that are no pass, on the server `a` and the worker `b`. Checks are named `STEP FROM>TO`, and pass unless a pattern matches. */
function judged(lines: Record<string, string>, spansHosts = true): string[] {
  const servers = serversOn(['a', 'b']);
  const nameOf = ({ step, from, to = '' }: { step: string; from?: string; to?: string | undefined }) =>
    `${step} ${from}>${to}`;
  const observed = servers
    .flatMap((own) => planChecks('run', own, servers, builtIns))
    .map((check) => {
      const pattern = Object.keys(lines).find((one) => new RegExp(`^(${one})$`).test(nameOf(check.subject)));
      return { ...check, observation: parseObservations(`0 ${pattern ? lines[pattern] : 'passed'}\n`).get(0) };
    });
  return judgeChecks(observed, spansHosts).flatMap((result) =>
    result.state === 'passed' ? [] : `${nameOf(result)} ${result.state === 'failed' ? result.cause : result.state}`,
  );
}

const silent = 'unreachable timed out';

it.each<[string, Record<string, string>, string[], boolean?]>([
  ['a healthy cluster', {}, []],
  [
    'a network that drops pod traffic, with what follows from it',
    { '(pods|services) b>a': silent, 'packets b>a': 'too-large 1450 0', 'ingress b>a?': 'bad-response timed out' },
    [
      'pods b>a pod-traffic-dropped',
      'packets b>a untested',
      'services b>a untested',
      'ingress b> pod-traffic-dropped',
      'ingress b>a pod-traffic-dropped',
    ],
  ],
  ['a firewall that rejects', { 'pods a>b': 'unreachable No route to host' }, ['pods a>b forwarding-rejected']],
  ['nodes of one host', { 'pods a>b': silent }, ['pods a>b node-forwarding'], false],
  [
    'a pod that its own node does not reach',
    { 'pods .>b': silent },
    ['pods a>b node-forwarding', 'pods b>b node-forwarding'],
  ],
  [
    'a black hole, in which TLS handshakes end too',
    { 'packets b>a': 'too-large 1450 1350', 'api b>a': 'bad-response timed out' },
    ['packets b>a mtu', 'api b>a mtu'],
  ],
  ['a closed INPUT chain', { 'dns b>a?': silent }, ['dns b> input-blocked', 'dns b>a input-blocked']],
  [
    'an instance that serves nobody',
    { 'dns .>a': silent },
    ['dns a>a instance-unresponsive', 'dns b>a instance-unresponsive'],
  ],
  [
    'missing rules of kube-proxy',
    { 'services b>a|api b>': silent },
    ['services b>a service-rules', 'api b> service-rules'],
  ],
  ['an image without curl', { 'api a>': 'connected' }, ['api a> untested']],
  ['a garbled line', { 'pods a>a': 'pass' }, ['pods a>a pod-not-running']],
])('judges %s', (_, lines, ...[expected, spansHosts]) => {
  expect(judged(lines, spansHosts)).toEqual(expected);
});

it.each([1, 2, peersMax + 1, peersMax + 2, 40])('tests pairs of %i nodes both ways, and counts the others', (count) => {
  const servers = serversOn(Array.from({ length: count }, (_, at) => `${at}`));
  const pairs = servers
    .flatMap((own) => planChecks('run', own, servers, []))
    .flatMap(({ subject: { step, from, to } }) => (step === 'pods' && from !== to ? [[from, to]] : []));

  expect(pairs.length).toBe(count * Math.min(count - 1, peersMax));
  expect(pairs.map(String).sort()).toEqual(pairs.map((pair) => String(pair.toReversed())).sort());
  const omitted = (count * (count - 1) - pairs.length) / 2;
  expect(omittedPairs(count)).toMatchObject(omitted ? [{ detail: expect.stringMatching(`^${omitted} of`) }] : []);
});
