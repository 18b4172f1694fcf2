import { isNotFound } from '@orrery/api/objects';
import { chosenCluster } from '../clusters/known-clusters.driver.ts';
import type { Call } from '../command-line/command.ts';
import { table } from '../terminal/table.ts';
import { type ControlObject, sendControl } from './control-client.ts';
import type { saveFlags, settleFlags } from './control-flags.ts';

const clock = { name: 'cluster' };

export async function now(call: Call): Promise<void> {
  printClock(call, await sendControl(chosenCluster(call.values), 'GET', 'clocks', clock));
}

export async function setPaused(call: Call, paused: boolean): Promise<void> {
  printClock(call, await sendControl(chosenCluster(call.values), 'PUT', 'clocks', { ...clock, spec: { paused } }));
}

export async function advance(call: Call): Promise<void> {
  await sendControl(chosenCluster(call.values), 'POST', 'advances', { spec: { duration: call.operands[0] } });
  await now(call);
}

export async function settle({ values, terminal }: Call<typeof settleFlags>): Promise<void> {
  const spec = { quietPeriod: values['quiet-period'], timeout: values.timeout };
  terminal.result((await sendControl(chosenCluster(values), 'POST', 'settles', { spec })).status, 'settled');
}

export async function save({ values, operands: [name], terminal }: Call<typeof saveFlags>): Promise<void> {
  const cluster = chosenCluster(values);
  if (values.force)
    await sendControl(cluster, 'DELETE', 'snapshots', { name }).catch(
      (error: unknown) => isNotFound(error) || Promise.reject(error),
    );
  const { status } = await sendControl(cluster, 'POST', 'snapshots', { name, spec: {} });
  terminal.result({ name, ...status }, `saved ${name}: ${status?.objects} objects at ${status?.time}`);
}

export async function restore({ values, operands: [snapshot], terminal }: Call): Promise<void> {
  const { status } = await sendControl(chosenCluster(values), 'POST', 'restores', { spec: { snapshot } });
  terminal.result({ name: snapshot, ...status }, `restored ${snapshot}; the cluster's time is ${status?.now}`);
}

export async function list({ values, terminal }: Call): Promise<void> {
  const { items = [] } = await sendControl(chosenCluster(values), 'GET', 'snapshots');
  const rows = items.map(({ metadata, status = {} }) => [
    metadata.name,
    `${status.objects ?? ''}`,
    `${status.time ?? status.error}`,
  ]);
  const text =
    rows.length === 0 ? 'no snapshots' : table(['NAME', 'OBJECTS', 'TIME'], rows, terminal.paint, () => undefined);
  terminal.result(
    items.map(({ metadata, status }) => ({ name: metadata.name, ...status })),
    text,
  );
}

export async function remove({ values, operands: [name], terminal }: Call): Promise<void> {
  await sendControl(chosenCluster(values), 'DELETE', 'snapshots', { name });
  terminal.result({ name }, `deleted ${name}`);
}

function printClock({ terminal }: Call, { spec, status }: ControlObject): void {
  terminal.result({ ...status, ...spec }, `${status?.now}${spec?.paused ? ' (paused)' : ''}`);
}
