import { join } from 'node:path';
import {
  type ClusterSpec,
  flagsOfSpec,
  flagText,
  rejectionsOf,
  type SpecField,
  specFields,
  UsageError,
} from '@orrery/cluster/basics';
import { nodesOf } from '../../data-directory/cluster-record.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { nodesFlagOf, type UpOptions } from '../../options/up-options.ts';

/** Throws `UsageError` where the options change what the data directory has fixed. */
export function checkFixedOptions(root: string, options: UpOptions): void {
  const { topology, storage, storageReplicas } = options;
  const last = readRecord(root).resolved;
  if (entriesOf(root).includes('node-credentials.json') || last?.joined)
    throw new UsageError(
      `${root} contains a node of ${last?.joined?.server ?? 'another cluster'}: start it with orrery join, or choose another directory`,
    );
  const services = entriesOf(join(root, 'services'));
  const members = services.filter(
    (name) => /^storage-\d+$/.test(name) && entriesOf(join(root, 'services', name)).length > 0,
  ).length;
  // A member may have lost its directory.
  const stored = Math.max(members, last?.storageReplicas ?? 0);
  // Members that are not the ones on disk would wait for each other for ever.
  const isAsStored = storage !== undefined || members === 0 || storageReplicas === members;
  // A start that failed before its services has made no Node.
  const before = {
    ...(last && services.length > 0 ? last : options),
    storageReplicas: isAsStored ? storageReplicas : stored,
  };
  const [change] = rejectionsOf('restart', options, before);
  if (change === undefined) return;
  const isOfTopology = change.field === 'storageReplicas' && last && last.topology !== topology;
  const made = madeWith(isOfTopology ? 'topology' : change.field, before, options);
  throw new UsageError(`the cluster in ${root} was made ${made}: ${change.reason}`);
}

function madeWith(field: SpecField, before: ClusterSpec, now: ClusterSpec): string {
  if (before[field] === undefined) return `without ${flagText(field, now)}`;
  const { flag } = specFields[field];
  const [old, wanted] = [before, now].map((spec) => flagsOfSpec({ [field]: spec[field] })[flag]);
  return `with --${flag}${old === true ? '' : ` ${old}`}${wanted ? `, which cannot change to ${wanted}` : ''}`;
}

/** What a change of `--nodes` does that its user may not expect. */
export function nodeCountWarning(root: string, nodes: number): string | undefined {
  const last = readRecord(root).resolved;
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
