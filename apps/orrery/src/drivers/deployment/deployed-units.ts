import { BrokerUnreachableError, type Bus } from '@orrery/bus';
import { askStatus, type ExaminedUnit, examineUnits, withLag } from '@orrery/cluster';
import { type UnitStatus, withLeaderCheck } from '@orrery/cluster/basics';
import { possibleMembers, writtenReplicas } from '@orrery/deploy';
import { RevisionHistory } from '@orrery/service';
import { type DeployedInstance, type DeploymentLink, NoNatsError } from './deployment-link.driver.ts';

const crashMemoryMs = 60_000;
const silent = { healthy: false, message: 'does not answer', reason: 'Unresponsive' } as const;

/** The rows of `orrery status`: each container as its platform and its service see it, and what the directory has beside them. */
export async function deployedUnits(link: DeploymentLink): Promise<UnitStatus[]> {
  const bus = await reachableBus(link);
  const units = await Promise.all(link.instances.map((one) => unitOf(one, link, bus)));
  return [...withLeaderCheck(withLag(units, new RevisionHistory(link.host.clock))), ...missingUnits(link)];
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

function isService({ program }: DeployedInstance): boolean {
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

/** Replicas may have been scaled since the directory was written, except for those of storage. */
function missingUnits({ directory, instances }: DeploymentLink): UnitStatus[] {
  const missing = [...writtenReplicas(directory)].flatMap(([component, replicas]) => {
    const present = instances.filter((one) => one.component === component).map(({ unit }) => unit);
    const wanted = component === 'storage' ? possibleMembers.slice(0, replicas) : [];
    const names = present.length === 0 && replicas > 0 && wanted.length === 0 ? [component] : wanted;
    return names.filter((name) => !present.includes(name)).map((instance) => ({ component, instance }));
  });
  return missing.map(({ component, instance }) => ({
    ...{ service: component.replace('nats-cluster', 'nats'), instance, state: 'stopped', processId: 0, version: '' },
    ...{ healthy: false, message: 'it is not deployed' },
  }));
}
