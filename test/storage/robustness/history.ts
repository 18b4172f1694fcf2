import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ChaosError } from '@orrery/chaos';
import { type Random, SeededRandom } from '@orrery/runtime';
import type { Mutation } from '../../../libs/sim/src/mutations/mutations.ts';
import { committedRequests } from './committed-requests.ts';
import { type FaultName, faults, type HistoryFault } from './faults.ts';
import { ServiceCluster } from './service-cluster.ts';
import { storageProgram } from './storage-program.ts';
import { Traffic, type TrafficOptions, trafficKinds, trafficProgram, type Verdict } from './traffic.ts';

export interface Scenario {
  /** Chooses the fault's targets. The traffic and the timing differ in each run. */
  readonly seed: number;
  readonly fault: FaultName;
  readonly size: number;
  readonly traffic: TrafficOptions['traffic'];
  /** The interval of compactions; 0: none. Default: the fault or the seed decides. */
  readonly compactionMs?: number;
}

const faultNames = Object.keys(faults) as FaultName[];
const qps = 500;
/** Before the fault, and again after the recovery. */
const revisionsAround = 120;
/** A history with less is inconclusive. */
const countsMin = { operations: 300, pastReads: 5, watches: 20, events: 1_000 } as const;

/** Consecutive seeds go through all faults, on three members and then on five, and then through the kinds of traffic. */
export function scenarioOf(seed: number): Scenario {
  const [round, index] = [Math.floor(seed / faultNames.length), seed % faultNames.length];
  const traffic = trafficKinds[(index + round + Math.floor(round / 4)) % trafficKinds.length];
  return { seed, fault: faultNames[index], size: round % 2 === 0 ? 3 : 5, traffic } as Scenario;
}

/**
 * A scenario whose verdict does not depend on load. Its fault always strikes. Each write has a value of its own, so the log and the watches give the
 * revision even of one that timed out, and the search for a linearization has only one order of writes to try. Deletions, leases and compactions lack that.
 */
export function boundedScenarioOf(seed: number): Scenario {
  const fault = seed % 2 === 0 ? 'kill of all' : 'kill';
  return { seed, fault, size: 3, traffic: 'etcd-put', compactionMs: 0 };
}

export function scenarioText({ seed, fault, size, traffic }: Scenario): string {
  return `seed ${seed}: ${fault}, ${size} members, ${traffic} traffic`;
}

/** Records and judges one history on a new cluster. Throws if a member crashes, or the members do not recover and agree. */
export async function runHistory(scenario: Scenario, mutation?: Mutation): Promise<Verdict> {
  const programs = { storage: await storageProgram(mutation), traffic: await trafficProgram() };
  const fault: HistoryFault = faults[scenario.fault];
  const random = new SeededRandom(scenario.seed);
  const { compactionMs = random.integer(2) * 1_000, keptEntriesMax = 5_000 } = { ...fault, ...scenario };
  const directory = mkdtempSync(join(tmpdir(), 'orrery-robustness-'));
  const failure = Promise.withResolvers<never>();
  const cluster = new ServiceCluster({
    program: programs.storage,
    directory,
    size: scenario.size,
    // Snapshots are frequent, but the WAL stays within one segment, and so keeps every entry.
    log: { snapshotAfterBytes: 16 * 1024, allocateBytes: 256 * 1024, keptEntriesMax },
    losesPower: fault.losesPower === true,
    onCrash: failure.reject,
  });
  let traffic: Traffic | undefined;

  async function run(): Promise<Verdict> {
    await cluster.start();
    const endpoints = cluster.members.map(({ endpoint }) => endpoint);
    const historyFile = join(directory, 'history.json');
    traffic = Traffic.start(programs.traffic, { traffic: scenario.traffic, endpoints, qps, compactionMs, historyFile });
    traffic.exited.catch(failure.reject);
    await cluster.moreWritten(revisionsAround);
    const miss = await inject(fault, cluster, random);
    await cluster.allServe();
    await cluster.moreWritten(revisionsAround);
    const appliedIndex = await traffic.finish();
    await cluster.stop();
    const committed = await committedRequests(cluster.members, appliedIndex);
    if (committed === undefined) return { outcome: 'inconclusive', reason: 'the WALs together lack an entry' };
    return doubted(await traffic.validate(committed), miss);
  }

  try {
    return await Promise.race([run(), failure.promise]);
  } finally {
    traffic?.stop();
    await cluster.stop();
    for (const disk of cluster.disks.values()) await disk.cutPower();
    if (process.env.ORRERY_KEEP === undefined) rmSync(directory, { recursive: true, force: true });
  }
}

/** Resolves with the reason if the fault did not strike. */
async function inject(fault: HistoryFault, cluster: ServiceCluster, random: Random): Promise<string | undefined> {
  try {
    return (await fault.inject(cluster, random)) > 0 ? undefined : 'the fault never struck';
  } catch (error) {
    if (error instanceof ChaosError) return `the fault was not injected: ${error.message}`;
    throw error;
  }
}

/** A pass counts only if the fault struck, and there was enough to judge. */
function doubted(verdict: Verdict, miss: string | undefined): Verdict {
  const scarce = Object.entries(countsMin).find(
    ([name, min]) => (verdict.counts?.[name as keyof typeof countsMin] ?? 0) < min,
  );
  const reason = miss ?? (scarce && `it has fewer than ${scarce[1]} ${scarce[0]}`);
  return verdict.outcome === 'passed' && reason ? { ...verdict, outcome: 'inconclusive', reason } : verdict;
}
