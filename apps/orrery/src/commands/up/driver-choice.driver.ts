import { UsageError } from '@orrery/cluster/basics';
import type { Call } from '../../command-line/command.ts';
import { oneOf } from '../../command-line/option-values.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import type { upFlags } from '../../options/up-flags.ts';
import { withProjectConfig } from '../init/project-config.driver.ts';

type UpCall = Call<typeof upFlags>;

/** `orrery up` with the driver that the flag, the data directory or else the environment chooses. Throws `UsageError`. */
export async function upWithDriver(typed: UpCall): Promise<void> {
  const call = withProjectConfig(typed);
  const { values, operands } = call;
  if (values.foreground && values.detach) throw new UsageError('--foreground and --detach exclude each other');
  const cluster = chosenCluster(values, operands[0]);
  const isTemporary = values.ephemeral && cluster.name === undefined && values.data === undefined;
  const { docker: isOnDocker, resolved, unfilled } = isTemporary ? {} : readRecord(cluster.root);
  const isNew = !(isOnDocker || resolved) || unfilled;
  const { ORRERY_DRIVER: preferred, ORRERY_DRIVER_IMAGE: preferredImage } = isNew ? process.env : {};
  const driver = oneOf('driver', values.driver ?? (preferred || (isOnDocker ? 'docker' : 'native')), [
    'native',
    'docker',
  ]);
  if (driver === 'docker') {
    const image = values['driver-image'] ?? (preferredImage || undefined);
    return (await import('./docker-up.driver.ts')).upOnDocker({
      ...call,
      values: { ...values, 'driver-image': image },
    });
  }
  if (isOnDocker) throw (await import('../../drivers/docker/host-entries.driver.ts')).wrongDriver(cluster.root, 'in');
  if (values['driver-image'] !== undefined) throw new UsageError('--driver-image needs --driver docker');
  return (await import('./up-command.driver.ts')).up(call);
}
