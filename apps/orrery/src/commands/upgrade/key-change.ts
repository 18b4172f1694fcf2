import type { ClusterSpec } from '@orrery/cluster';
import { withContents } from '@orrery/cluster/user-files';
import { plain } from '@orrery/runtime';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { surveyHost } from '../../channels/hosts/host-survey.ts';
import { fieldDigests } from '../../launcher/servers/shared-spec.ts';
import { UpgradeError } from '../../launcher/take-over/take-over.ts';
import { type EncryptionRules, unreadableWrites } from './key-order.ts';

const field = 'encryptionProviderConfig';

/** Throws `UpgradeError` unless the other servers can read what this one writes after the change. */
export async function checkKeyChange(root: string, running: ClusterSpec, next: ClusterSpec): Promise<void> {
  const servers = new ClusterHosts(root).otherServers();
  const specs = [running, next].map((spec) => withContents(spec[field] ? { [field]: spec[field] } : {}, '.').spec);
  const [current, wanted] = specs.map((spec) => spec[field] as EncryptionRules | undefined);
  const unreadable = servers.length > 0 ? unreadableWrites(current, wanted) : [];
  if (unreadable.length > 0)
    throw new UpgradeError(
      `nothing was changed: the other servers could not read the ${unreadable.join(', ')} that this one would write. Change --encryption-provider-config in two rounds: first add the new key or provider behind the current one, and then move it to the front`,
    );

  // That holds only for servers with one of these two configurations.
  const digests = specs.map((spec) => fieldDigests(spec)()[field]);
  if (digests[0] === digests[1]) return;
  const surveyed = await Promise.all(servers.map((server) => surveyHost(server, { examines: true })));
  const unknown = surveyed.filter(({ report }) => !digests.includes(report?.fieldDigests?.[field]));
  if (unknown.length > 0)
    throw new UpgradeError(
      plain(
        `nothing was changed: ${unknown.map(({ host }) => host.node).join(' and ')} may have other encryption keys than this server. Complete the earlier change first: run orrery upgrade --all-hosts --config with its file`,
      ),
    );
}
