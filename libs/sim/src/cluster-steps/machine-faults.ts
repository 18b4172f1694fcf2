import { keyOf, Lease, Node, Pod } from '@orrery/api/objects';
import { workloadNamespace } from '../cluster-model/topology.ts';
import { writeIn } from '../cluster-world/candidates.ts';
import type { ClusterMachine, ClusterWorld } from '../cluster-world/cluster-world.ts';
import { BROKER } from '../network/broker-node.ts';
import { CALM } from '../network/link-weather.ts';
import { type Actions, faultLasts, nodeFaultDurations, type StepContext } from './step-context.ts';

/** A leader that writes nothing for so long is frozen while it is idle. */
const writeWaitMs = 3_000;

/** Faults of processes, disks, clocks and the network. Each reverts itself. */
export const machineFaults = {
  crash: (context) => crash(context, [pickProcess(context)]),
  'crash-leader': (context) => crash(context, [pickLeader(context)]),
  'crash-storage': (context) => crash(context, storageMembers(context.world)),
  'reboot-node': (context) => crash(context, pickNode(context), context.pick(nodeFaultDurations)),
  'replace-node': replaceNode,
  'restart-leader': restartLeader,
  freeze: (context) => freeze(context, pickProcess(context)),
  'freeze-leader': freezeLeader,
  partition: (context) => partition(context, [pickProcess(context)]),
  'partition-leader': (context) => partition(context, [pickLeader(context)]),
  'partition-node': (context) => partition(context, pickNode(context), context.pick(nodeFaultDurations)),
  'bad-network': badNetwork,
  'crash-broker': crashBroker,
  'bad-disk': badDisk,
  'clock-skew': clockSkew,
} satisfies Actions;

/** A container runtime fails only with its node. */
function pickProcess({ world, pick }: StepContext): ClusterMachine {
  return pick(world.machines.filter(({ name }) => !name.startsWith('container-runtime')));
}

function pickLeader({ world: { machines, candidates }, objects, pick }: StepContext): ClusterMachine {
  const leads = ({ name }: ClusterMachine): boolean => {
    const claim = candidates.claims.get(name);
    return claim !== undefined && objects.get(Lease, claim.lease)?.spec.holderIdentity === claim.identity;
  };
  return pick(machines.filter(leads));
}

function pickNode({ world, pick }: StepContext): ClusterMachine[] {
  return machinesOf(world, pick(world.nodes));
}

function machinesOf({ machines }: ClusterWorld, node: string): ClusterMachine[] {
  return machines.filter(({ name }) => name.endsWith(`-${node}`));
}

function storageMembers({ machines }: ClusterWorld): ClusterMachine[] {
  return machines.filter(({ name }) => name.startsWith('storage-'));
}

function namesOf(machines: readonly ClusterMachine[]): string {
  return machines.map(({ name }) => name).join(', ');
}

async function crash(context: StepContext, machines: readonly ClusterMachine[], duration?: number): Promise<void> {
  for (const machine of machines) machine.kill({ power: true });
  await faultLasts(context, `power off ${namesOf(machines)}`, duration);
  for (const machine of machines) machine.start();
}

/** The node stays off until its deletion has a result: a Node that is deleted under running pods gives their CIDR away. */
async function replaceNode(context: StepContext): Promise<void> {
  const { world, api, pick } = context;
  const name = pick(world.nodes.filter((node) => !machinesOf(world, node).some(({ isAway }) => isAway)));
  const machines = machinesOf(world, name);
  for (const machine of machines) {
    machine.kill({ power: true });
    machine.isAway = true;
  }
  const outage = faultLasts(context, `delete Node ${name}, which is powered off`, pick(nodeFaultDurations));
  await Promise.allSettled([outage, api.delete(Node, { namespace: '', name })]);
  for (const machine of machines) {
    machine.isAway = false;
    machine.start();
  }
}

/** SIGTERM, on which it releases its Lease; SIGKILL if it has not exited by the end. */
async function restartLeader(context: StepContext): Promise<void> {
  const machine = pickLeader(context);
  const outage = faultLasts(context, `terminate ${machine.name}`);
  await Promise.race([outage, machine.stop().then(() => outage)]);
  machine.kill({ power: false });
  machine.start();
}

async function freeze(context: StepContext, machine: ClusterMachine): Promise<void> {
  machine.pause();
  await faultLasts(context, `freeze ${machine.name}`);
  machine.resume();
}

/** One of its next writes has passed the client's own guard, and leaves the process only after the thaw. A deleted pod makes sure that it has work. */
async function freezeLeader(context: StepContext): Promise<void> {
  const { world, api, objects, pick } = context;
  const machine = pickLeader(context);
  const caught = Promise.withResolvers<void>();
  let writesLeft = pick([0, 0, 1, 2, 4]);
  const release = world.network.stall(machine.name, (sent) => {
    if (!writeIn(sent)?.cause || writesLeft-- > 0) return false;
    caught.resolve();
    return true;
  });
  const pods = objects.list(Pod, workloadNamespace).filter(({ metadata }) => metadata.ownerReferences);
  const deleted = Promise.allSettled(pods.length > 0 ? [api.delete(Pod, keyOf(pick(pods)))] : []);
  await Promise.race([caught.promise, world.time.sleep(writeWaitMs)]);
  await freeze(context, machine).finally(release);
  await deleted;
}

async function partition(context: StepContext, inside: readonly ClusterMachine[], duration?: number): Promise<void> {
  const { network, machines } = context.world;
  const outside = [BROKER, ...machines.filter((machine) => !inside.includes(machine)).map(({ name }) => name)];
  const outgoing = inside.flatMap(({ name }) => outside.map((other) => [name, other] as const));
  const incoming = outgoing.map(([from, to]) => [to, from] as const);
  const [direction, links] = context.pick(Object.entries({ incoming, outgoing, all: [...incoming, ...outgoing] }));
  for (const [from, to] of links) network.cut(from, to);
  await faultLasts(context, `drop ${direction} traffic of ${namesOf(inside)}`, duration);
  for (const [from, to] of links) network.mend(from, to);
}

/** No duplicates: neither NATS nor HTTP repeats a request. */
async function badNetwork(context: StepContext): Promise<void> {
  const { network } = context.world;
  const weather = context.pick([
    { lossChance: 0.03 },
    { lossChance: 0.15 },
    { jitterMs: 150 },
    { tailChance: 0.1, tailMs: 2_000 },
  ]);
  network.weather = { ...CALM, ...weather };
  await faultLasts(context, `degrade the network with ${JSON.stringify(weather)}`);
  network.weather = CALM;
}

async function crashBroker(context: StepContext): Promise<void> {
  const { network } = context.world;
  if (!network.brokerIsUp) return;
  const lostEntriesMax = context.pick([0, 5, 50]);
  network.crashBroker(lostEntriesMax);
  await faultLasts(context, `crash the broker, which loses ${lostEntriesMax} log entries,`);
  network.startBroker();
}

/** A member stops for good at a failed write, so its machine is rebooted afterwards. */
async function badDisk(context: StepContext): Promise<void> {
  const machine = context.pick(storageMembers(context.world));
  const { disk } = machine;
  const problem = context.pick(['slow', 'full', 'failing']);
  if (problem === 'slow') disk.slowness = 200;
  else if (problem === 'full') disk.limit(0);
  else disk.syncFailure = 'always';
  await faultLasts(context, `give ${machine.name} a ${problem} disk`);
  disk.slowness = 1;
  disk.limit(undefined);
  disk.syncFailure = 'none';
  if (problem === 'slow') return;
  machine.kill({ power: true });
  machine.start();
}

/** The processes of a node share its clock. */
async function clockSkew(context: StepContext): Promise<void> {
  const { world, pick } = context;
  const machine = pick(world.machines);
  const node = world.nodes.find((name) => machinesOf(world, name).includes(machine));
  const machines = node === undefined ? [machine] : machinesOf(world, node);
  const seconds = pick([-60, -5, 5, 60]);
  for (const { clock } of machines) clock.setOffset(seconds * 1000);
  await faultLasts(context, `skew the clock of ${namesOf(machines)} by ${seconds}s`);
  for (const { clock } of machines) clock.setOffset(0);
}
