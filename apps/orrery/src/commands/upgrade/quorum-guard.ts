import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { type SurveyedHost, surveyHosts, unitsOfHost } from '../../channels/hosts/host-survey.ts';
import { UpgradeError } from '../../launcher/take-over/take-over.ts';
import type { Terminal } from '../../terminal/terminal.ts';

const quorumServices = ['host', 'disk', 'nats', 'storage', 'apiserver'];

/** Before this server's storage member restarts. Throws `UpgradeError` unless the other servers are a healthy quorum; one other never is. */
export async function guardQuorum(root: string, terminal: Terminal): Promise<void> {
  const others = new ClusterHosts(root).others().filter(({ isServer }) => isServer);
  if (others.length === 1) terminal.warn('two servers have no quorum while one restarts: writes stop until it is back');
  if (others.length < 2) return;
  const problems = (await surveyHosts(others)).flatMap((server) => problemsOf(server)[0] ?? []);
  const [healthy, quorum] = [others.length - problems.length, Math.floor((others.length + 1) / 2) + 1];
  if (healthy >= quorum) return;
  const summary = `nothing was upgraded: a quorum needs ${quorum} healthy servers, and without this one there would be ${healthy}`;
  throw new UpgradeError(
    [summary, ...problems, 'start or repair them, or remove a lost one with orrery host remove'].join('\n  '),
  );
}

/** What keeps a server from counting towards the quorum. */
export function problemsOf(host: SurveyedHost): string[] {
  return unitsOfHost(host)
    .filter(({ healthy, service }) => !healthy && quorumServices.includes(service))
    .map(({ instance, message, state }) => `${instance}: ${message || state}`);
}
