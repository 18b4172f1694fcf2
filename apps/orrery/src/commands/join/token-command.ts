import { Secret } from '@orrery/api/objects';
import { leafLifetime } from '@orrery/certificates';
import { readKubeconfigFile } from '@orrery/client';
import { fitToMode, type SpecField, UsageError, withoutFields } from '@orrery/cluster/basics';
import { parseDurationWithDays, SystemClock, SystemTimers, systemIds } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import type { Call } from '../../command-line/command.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions, readRecord } from '../../data-directory/record-file.driver.ts';
import { joiningGroup, newBootstrapToken, serverGroup } from '../../launcher/node-bootstrap/bootstrap-token.ts';
import { authorityHash, withApi } from '../../launcher/node-bootstrap/cluster-discovery.ts';
import { inheritableLogs } from '../../launcher/node-bootstrap/join-objects.ts';
import type { tokenFlags } from '../../options/join-flags.ts';

const serverTtl = '15m';
const serverLifeMaxMs = 2 * 3_600_000;

/** Makes a bootstrap token, and prints the command with which another machine joins. */
export async function createToken({ values, given, terminal }: Call<typeof tokenFlags>): Promise<void> {
  const cluster = chosenCluster(values);
  const isForServers = values['control-plane'];
  const life = parseDurationWithDays(isForServers ? (given?.ttl ?? serverTtl) : values.ttl) ?? 0;
  if (isForServers && (life <= 0 || life > serverLifeMaxMs))
    throw new UsageError(`--ttl of a token for servers must be a time such as 10m, at most 2h, not "${values.ttl}"`);
  if (life <= 0 || life > leafLifetime)
    throw new UsageError(`--ttl must be a time such as 24h or 10m, at most a year, not "${values.ttl}"`);
  await askAdmin(cluster.adminSocket, ['ready']);
  const options = lastOptions(cluster);
  if (!options?.nodeIps || 'joined' in options)
    throw new UsageError('only a cluster that was started here with --node-ip accepts joining nodes');
  const inherited = readRecord(cluster.root).server ? (Object.keys(inheritableLogs(options)) as SpecField[]) : [];
  for (const warning of fitToMode(isForServers ? 'server' : 'join', withoutFields(options, inherited)).warnings)
    terminal.warn(`joined hosts: ${warning}`);
  const access = readKubeconfigFile(cluster.kubeconfig);
  const { token, secret } = newBootstrapToken(
    systemIds,
    new SystemClock().now() + life,
    isForServers ? serverGroup : joiningGroup,
  );
  await withApi(access, new SystemTimers(), (api) => api.create(Secret, secret));
  const [server, hash] = [`${options.nodeIps[0]}:${options.port}`, authorityHash(access.certificateAuthority ?? '')];
  terminal.result(
    { server, token, hash },
    `orrery join ${server}${isForServers ? ' --control-plane' : ''} --token ${token} --discovery-token-ca-cert-hash ${hash}`,
  );
}
