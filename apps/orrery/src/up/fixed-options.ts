import { join } from 'node:path';
import { nodesFlagOf } from '../cluster-options/run-arguments.ts';
import { entriesOf } from '../clusters/known-clusters.driver.ts';
import { lastStart, nodesOf } from '../clusters/last-start.driver.ts';
import { type UpOptions, UsageError } from '../command-line/command-line.ts';

const remedy = 'start it so, or move it with orrery backup and orrery restore';

/** Throws `UsageError` where the options change what the data directory has fixed. */
export function checkFixedOptions(root: string, options: UpOptions): void {
  const { dualStack, topology, storage, storageReplicas, nodeNames } = options;
  const last = lastStart(root);
  if (last?.joined)
    throw new UsageError(
      `${root} contains a node of ${last.joined.server}: start it with orrery join, or choose another directory`,
    );
  const services = entriesOf(join(root, 'services'));
  const members = services.filter(
    (name) => /^storage-\d+$/.test(name) && entriesOf(join(root, 'services', name)).length > 0,
  ).length;
  // A member may have lost its directory.
  const stored = Math.max(members, last?.storageReplicas ?? 0);
  // Members that are not the ones on disk would wait for each other for ever.
  if (storage === undefined && members > 0 && storageReplicas !== members && storageReplicas !== stored) {
    throw new UsageError(
      last && last.topology !== topology
        ? `the cluster in ${root} was made ${topology ? 'without' : 'with'} --topology ha: ${remedy}`
        : `the cluster in ${root} was made with --storage-replicas ${stored}, which cannot change to ${storageReplicas}: ${remedy}`,
    );
  }
  if (last && last.nodeNames?.join() !== nodeNames?.join() && services.length > 0) {
    const made = last.nodeNames ? `with --node-names ${last.nodeNames.join()}` : 'without --node-names';
    throw new UsageError(`the cluster in ${root} was made ${made}, and nodes cannot be renamed`);
  }
  // The pod CIDRs of a Node cannot be changed. A start that failed before its services has made no Node.
  if (last && last.dualStack !== dualStack && services.length > 0) {
    throw new UsageError(
      `the cluster in ${root} was made ${dualStack ? 'without' : 'with'} --dual-stack: start it so, or choose another directory`,
    );
  }
}

/** What a change of `--nodes` does that its user may not expect. */
export function nodeCountWarning(root: string, nodes: number): string | undefined {
  const last = lastStart(root);
  if (last?.imported)
    return nodes === nodesFlagOf(last) ? undefined : '--nodes is ignored: an imported cluster keeps its nodes';
  if (last === undefined || nodes >= last.nodes) return undefined;
  return `the cluster had ${last.nodes} nodes; those after ${nodesOf(last)[nodes - 1]} turn NotReady, and kubectl delete node removes them`;
}

/** Objects are in storage, and move with the cluster to another NATS. Streams do not. */
export function brokerChangeWarning(last: UpOptions | undefined, { natsUrl }: UpOptions): string | undefined {
  const [before, now] = [last?.natsUrl, natsUrl].map((url) => url?.split('?')[0]);
  if (before === now || !(before || last?.userServices)) return undefined;
  return `the cluster's streams, with your services' events, stay ${before ? `on ${before}` : 'in the data directory'} and are not copied`;
}
