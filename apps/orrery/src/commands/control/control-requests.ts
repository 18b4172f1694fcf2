import { codeOf } from '@orrery/api/objects';
import type { Call } from '../../command-line/command.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { table } from '../../terminal/table.ts';
import { type ControlObject, printRemarks, runControl, sendControl } from './control-client.ts';
import type { advanceFlags, operationFlags, saveFlags, settleFlags } from './control-flags.ts';

const clock = { name: 'cluster' };

export async function now(call: Call): Promise<void> {
  printClock(call, await sendControl(chosenCluster(call.values), 'GET', 'clocks', clock));
}

export async function setPaused(call: Call, paused: boolean): Promise<void> {
  printClock(
    call,
    await runControl(call.terminal, chosenCluster(call.values), 'PUT', 'clocks', { ...clock, spec: { paused } }),
  );
}

export async function advance(call: Call<typeof advanceFlags>): Promise<void> {
  const cluster = chosenCluster(call.values);
  const { timeout, 'wait-for-jobs': waits } = call.values;
  const spec = { duration: call.operands[0], timeout, waitForJobs: waits || undefined };
  const { status } = await runControl(call.terminal, cluster, 'POST', 'advances', { spec });
  printRemarks(call.terminal, status);
  printClock(call, await sendControl(cluster, 'GET', 'clocks', clock));
}

export async function settle({ values, terminal }: Call<typeof settleFlags>): Promise<void> {
  const spec = { quietPeriod: values['quiet-period'], timeout: values.timeout };
  const { status } = await runControl(terminal, chosenCluster(values), 'POST', 'settles', { spec });
  if (status?.paused)
    terminal.warn(
      'the clock is paused, so work that waits for a timer has not run: use orrery time resume or orrery time advance',
    );
  terminal.result(status, 'settled');
}

export async function save({ values, operands: [name], terminal }: Call<typeof saveFlags>): Promise<void> {
  const spec = { replace: values.force || undefined, volumes: values.volumes || undefined, timeout: values.timeout };
  const { status } = await runControl(terminal, chosenCluster(values), 'POST', 'snapshots', { name, spec });
  printRemarks(terminal, status);
  terminal.result(
    { name, ...status },
    `saved ${name}: ${status?.objects} objects${status?.volumes ? ' and the volumes' : ''} at ${status?.time}`,
  );
}

export async function restore({ values, operands: [snapshot], terminal }: Call<typeof operationFlags>): Promise<void> {
  const spec = { snapshot, timeout: values.timeout };
  const { status } = await runControl(terminal, chosenCluster(values), 'POST', 'restores', { spec }).catch(pointToList);
  printRemarks(terminal, status);
  terminal.result({ name: snapshot, ...status }, `restored ${snapshot}; the cluster's time is ${status?.now}`);
}

export async function list({ values, terminal }: Call): Promise<void> {
  const { items = [] } = await sendControl(chosenCluster(values), 'GET', 'snapshots');
  const rows = items.map(({ metadata, status = {} }) => [
    metadata.name,
    `${status.objects ?? ''}${status.volumes ? ' + volumes' : ''}`,
    `${status.time ?? status.error}`,
  ]);
  const text = rows.length === 0 ? 'no snapshots' : table(['NAME', 'OBJECTS', 'TIME'], rows, terminal.paint);
  terminal.result(
    items.map(({ metadata, status }) => ({ name: metadata.name, ...status })),
    text,
  );
}

export async function remove({ values, operands: [name], terminal }: Call): Promise<void> {
  await sendControl(chosenCluster(values), 'DELETE', 'snapshots', { name }).catch(pointToList);
  terminal.result({ name }, `deleted ${name}`);
}

function pointToList(error: unknown): never {
  if (error instanceof Error && codeOf(error) === 404) error.message += '; orrery snapshot list shows the snapshots';
  throw error;
}

function printClock({ terminal }: Call, { spec, status }: ControlObject): void {
  if (status?.operation) terminal.warn(String(status.operation));
  terminal.result({ ...status, ...spec }, `${status?.now}${spec?.paused ? ' (paused)' : ''}`);
}
