import { clusterLayout } from '@orrery/cluster/basics';
import { archiveOfImage } from '@orrery/container-runtime';
import { errorMessage, forEachBounded, plain } from '@orrery/runtime';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import type { OtherHost } from '../../channels/hosts/other-host.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { type ImageChange, ImageLedger } from './image-ledger.driver.ts';

const hostsAtOnceMax = 8;

/** The launcher's verb `image-changes`. */
export interface HostImages {
  /** As `process.arch`. */
  readonly architecture: string;
  readonly changes: readonly ImageChange[];
}

/**
 * Sends a host those of the changes that it lacks. Resolves with what went wrong for single images; rejects where the host is unreachable.
 * `onOwnBuild` takes the problem instead where a host of another architecture has loaded that name itself.
 */
export async function sendChanges(
  root: string,
  host: Pick<OtherHost, 'node' | 'ask'>,
  changes: readonly ImageChange[],
  onOwnBuild?: (problem: string) => void,
): Promise<string[]> {
  const theirs = await host.ask(['image-changes'], responseTimeoutMs);
  const times = new Map(theirs.changes.map(({ reference, at }) => [reference, at]));
  const problems: string[] = [];
  for (const change of changes.filter(({ reference, at }) => at > (times.get(reference) ?? 0))) {
    const { reference, isRemoved } = change;
    // A load keeps only the layers of its host's platform.
    const obstacle =
      !isRemoved &&
      theirs.architecture !== process.arch &&
      `it is an ${theirs.architecture} host; load the image there`;
    if (obstacle && onOwnBuild && theirs.changes.some((own) => own.reference === reference && !own.isRemoved)) {
      onOwnBuild(`${host.node} keeps its own ${reference}: ${obstacle}`);
      continue;
    }
    try {
      if (obstacle) throw new Error(obstacle);
      const archive = isRemoved ? undefined : archiveOfImage(reference, clusterLayout(root).archives);
      await host.ask(['image-change', change], undefined, archive);
    } catch (error) {
      problems.push(`${reference} is ${isRemoved ? 'still' : 'not present'} on ${host.node}: ${errorMessage(error)}`);
    }
  }
  return problems;
}

/** Records a load or removal, in a cluster that may have other hosts. */
export async function noteChanges(root: string, references: readonly string[], isRemoved: boolean): Promise<void> {
  const { nodeIps, joined } = readRecord(root).resolved ?? {};
  if (nodeIps || joined) for (const reference of references) await new ImageLedger(root).note(reference, isRemoved);
}

/** Passes the recorded changes of these names on to the other hosts, and warns of each that is missed. Resolves with the failures on the others. */
export async function shareChanges(root: string, references: readonly string[], terminal: Terminal): Promise<string[]> {
  const hosts = new ClusterHosts(root).others();
  if (hosts.length === 0 || references.length === 0) return [];
  const nodes = hosts.map(({ node }) => node).join(', ');
  if (!(await isRunning(clusterLayout(root).adminSocket).catch(() => false))) {
    terminal.warn(`${nodes} will get this change when this server runs`);
    return [];
  }
  const changes = (await new ImageLedger(root).entries()).filter(({ reference }) => references.includes(reference));
  terminal.progress(`updating ${nodes}`);
  const failures: string[] = [];
  await forEachBounded(hosts, hostsAtOnceMax, (host) =>
    sendChanges(root, host, changes, (problem) => terminal.warn(problem)).then(
      (problems) => void failures.push(...problems.map((problem) => plain(problem))),
      (error: unknown) =>
        terminal.warn(`${host.node} was missed, and gets this change when it is reachable: ${errorMessage(error)}`),
    ),
  );
  return failures;
}
