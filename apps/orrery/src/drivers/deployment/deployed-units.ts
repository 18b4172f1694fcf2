import { BrokerUnreachableError, type Bus } from '@orrery/bus';
import { askStatus, type ExaminedUnit, examineUnits, laggingAfter, withLag } from '@orrery/cluster';
import { type UnitStatus, withLeaderCheck } from '@orrery/cluster/basics';
import { possibleMembers, writtenReplicas } from '@orrery/deploy';
import { type DeployedInstance, type DeploymentLink, NoNatsError } from './deployment-link.driver.ts';

const crashMemoryMs = 60_000;
const askingIntervalMs = 500;
const silent = { healthy: false, message: 'does not answer', reason: 'Unresponsive' } as const;

/** The rows of `orrery status`: each container as its platform and its service see it, and what the directory has beside them. */
export async function deployedUnits(link: DeploymentLink): Promise<UnitStatus[]> {
  const [units, wanted] = await Promise.all([reportedUnits(link), link.platform.wantedReplicas?.()]);
  // A canary has a Lease of its own.
  const byComponent = Map.groupBy(withLag(units, link.revisions), (_, at) => link.instances[at]?.component);
  return [...[...byComponent.values()].flatMap((own) => withLeaderCheck(own)), ...missingUnits(link, wanted)];
}

/** A command has no history to judge lag by. This waits until each service has storage's revision of now, or has lagged for too long. */
export async function observeLag(link: DeploymentLink): Promise<void> {
  const { clock, timers } = link.host;
  let units = await reportedUnits(link);
  link.revisions.record(Math.max(0, ...units.map(({ revision = 0 }) => revision)));
  const [due, deadline] = [link.revisions.latest, clock.monotonic() + laggingAfter];
  while (units.some(({ healthy, revision = due }) => healthy && revision < due) && clock.monotonic() <= deadline) {
    await timers.sleep(askingIntervalMs);
    units = await reportedUnits(link);
  }
}

async function reportedUnits(link: DeploymentLink): Promise<UnitStatus[]> {
  const bus = await reachableBus(link);
  return Promise.all(link.instances.map((one) => unitOf(one, link, bus)));
}

export async function examinedUnits(link: DeploymentLink): Promise<ExaminedUnit[]> {
  const { subjects, host, instances } = link;
  const bus = await reachableBus(link);
  if (bus === undefined) return deployedUnits(link);
  const agesOf = (at = 0) => [host.clock.now() - at].filter((age) => age < crashMemoryMs);
  const examined = {
    bus,
    subjects,
    status: () => deployedUnits(link),
    allUnits: instances.map(({ unit, crashedAt }) => ({ instance: unit, crashAges: agesOf(crashedAt) })),
    allPlans: servicesOf(link),
  };
  return (await examineUnits(examined, host)).map(({ examination, ...unit }) => ({
    ...unit,
    examination: examination && { ...examination, logFlags: link.flag },
  }));
}

/** The instances that respond on the bus. */
export function servicesOf({ instances }: DeploymentLink): { unit: string; service: string; instance: string }[] {
  return instances.filter(isService).map(({ unit, program, instance }) => ({ unit, service: program, instance }));
}

export function isService({ program }: DeployedInstance): boolean {
  return program !== 'nats' && program !== 'node-host';
}

/** Any other failure is the command's own, and says nothing about the cluster. */
function reachableBus(link: DeploymentLink): Promise<Bus | undefined> {
  return link.bus().catch((error: unknown) => {
    if (error instanceof NoNatsError || (error instanceof BrokerUnreachableError && link.running('nats').length > 0))
      return undefined;
    throw error;
  });
}

async function unitOf(one: DeployedInstance, { subjects }: DeploymentLink, bus: Bus | undefined): Promise<UnitStatus> {
  const { program: service, unit, instance, state, message, lastExitCode, tag, isReady } = one;
  const row = { service, instance: unit, state, processId: 0, lastExitCode, version: '', build: tag };
  if (state !== 'running') return { ...row, healthy: false, message };
  if (bus === undefined && service !== 'node-host') return { ...row, ...silent };
  if (bus === undefined || !isService(one))
    return { ...row, healthy: isReady, message: isReady ? '' : message || 'its pod is not ready' };
  const health = await askStatus(bus, subjects.status(service, instance));
  return { ...row, ...health, build: health.build ?? tag };
}

/** A workload may have been scaled since the directory was written, but not to zero, and not that of storage. */
function missingUnits({ directory, instances }: DeploymentLink, scaled?: ReadonlyMap<string, number>): UnitStatus[] {
  const written = writtenReplicas(directory);
  const missing = [...new Map([...written, ...(scaled ?? [])])].flatMap(([component, replicas]) => {
    const present = new Set(instances.filter((one) => one.component === component).map(({ replica }) => replica));
    const least = Math.max(replicas, Math.min(written.get(component) ?? 0, 1));
    const names =
      component === 'storage'
        ? possibleMembers.slice(0, written.get(component)).filter((name) => !present.has(name))
        : Array.from({ length: least - present.size }, () => component);
    return names.map((instance) => ({ component, instance }));
  });
  return missing.map(({ component, instance }) => ({
    ...{ service: component.replace('nats-cluster', 'nats'), instance, state: 'stopped', processId: 0, version: '' },
    ...{ healthy: false, message: 'it is not deployed' },
  }));
}
