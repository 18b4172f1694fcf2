import { UsageError } from '@orrery/cluster/basics';
import type { Call } from '../../command-line/command.ts';
import { oneOf } from '../../command-line/option-values.ts';
import { readDockerNote } from '../../data-directory/docker-note.driver.ts';
import { chosenCluster, lastOptions } from '../../data-directory/known-clusters.driver.ts';
import type { upFlags } from '../../options/up-flags.ts';

type UpCall = Call<typeof upFlags>;

/** `orrery up` with the driver that the flag, the data directory or else the environment chooses. Throws `UsageError`. */
export async function upWithDriver(call: UpCall): Promise<void> {
  const { values, operands } = call;
  const cluster = chosenCluster(values, operands[0]);
  const isTemporary = values.ephemeral && cluster.name === undefined && values.data === undefined;
  const isOnDocker = !isTemporary && readDockerNote(cluster.root) !== undefined;
  const isNew = !isOnDocker && (isTemporary || !lastOptions(cluster));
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
  if (isOnDocker)
    throw new UsageError(
      `the cluster in ${cluster.root} runs in Docker; choose another name or directory, or move it with orrery snapshot export and --from`,
    );
  if (values['driver-image'] !== undefined) throw new UsageError('--driver-image needs --driver docker');
  return (await import('./up-command.driver.ts')).up(call);
}
