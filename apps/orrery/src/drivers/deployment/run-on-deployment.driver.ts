import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { clusterLayout, UsageError } from '@orrery/cluster/basics';
import { ports } from '@orrery/deploy';
import { Reaper } from '@orrery/runtime';
import { serveAdmin } from '../../channels/admin/admin-socket.driver.ts';
import type { Call, Command } from '../../command-line/command.ts';
import { observeLag, servicesOf } from './deployed-units.ts';
import { DeploymentLink } from './deployment-link.driver.ts';
import { deploymentVerbs } from './deployment-verbs.ts';

const otherChoices = ['name', 'data', 'file', 'bus-file'];

/**
 * Runs a command with `--deployment`. For as long as it runs, this process serves an admin socket in a temporary data directory, so that the command
 * needs no code of its own for a deployment.
 */
export async function runOnDeployment(command: Command, call: Call, directory: string): Promise<void> {
  const { given = {}, operands } = call;
  const isNamed = operands.length > 0 && ['[CLUSTER]', '[FILE]'].includes(command.operands?.[0] ?? '');
  if (isNamed || otherChoices.some((flag) => flag in given))
    throw new UsageError('--deployment chooses the cluster: name no other, and no recording');
  await using link = await DeploymentLink.open(directory);
  const layout = clusterLayout(mkdtempSync(join(tmpdir(), 'orrery-deployment-')));
  // The directory has keys. The shell that removes it starts with the first watched process.
  const reaper = new Reaper(layout.root);
  for (const processId of [process.pid, undefined]) reaper.watch('self', processId);
  const verbs = new Map(Object.entries(deploymentVerbs(link, layout.root)));
  const server = await serveAdmin(layout.adminSocket, async (path) => {
    const [, name = '', argument = ''] = path.split('/').map(decodeURIComponent);
    const verb = verbs.get(name);
    if (verb === undefined) throw new Error(`a deployment has no "${name}"`);
    return verb(argument);
  });
  try {
    const takesBusFile = 'bus-file' in (command.flags ?? {});
    const choice = takesBusFile ? { 'bus-file': await writeBusFile(link, layout.root) } : { data: layout.root };
    // These give a launcher only seconds, and report a failed connection themselves.
    if (command.name === 'why' || command.name === 'status')
      await Promise.allSettled([link.bus(), writeKubeconfig(link, layout.kubeconfig)]);
    if (command.name === 'status' && 'check' in given) await observeLag(link);
    await command.run({ ...call, values: { ...call.values, ...choice }, deployment: link });
  } finally {
    await server.stop();
  }
}

/** With the instances that exist now. */
async function writeBusFile(link: DeploymentLink, root: string): Promise<string> {
  const instances = [...Map.groupBy(servicesOf(link), ({ service }) => service)]
    .filter(([service]) => service in link.busFile.instances)
    .map(([service, own]) => [service, own.map(({ instance }) => instance)]);
  const path = join(root, 'bus.json');
  const bus = await link.accessOf('orrery');
  writeFileSync(path, JSON.stringify({ ...link.busFile, bus, instances: Object.fromEntries(instances) }));
  return path;
}

/** For pods' logs and the check of webhooks, which are left out while no API server is ready. */
async function writeKubeconfig(link: DeploymentLink, path: string): Promise<void> {
  const server = link.running('apiserver').find(({ isReady }) => isReady);
  if (server === undefined) return;
  const address = await link.platform.reach(server, ports.api);
  const original = readFileSync(join(link.directory, 'kubeconfig'), 'utf8');
  writeFileSync(path, original.replace(/https:\/\/[^\s"']+/, `https://${address}`));
}
