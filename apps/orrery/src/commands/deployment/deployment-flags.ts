import { fieldsKeptBy } from '@orrery/cluster/basics';
import type { Flags } from '../../command-line/command.ts';
import { upFlagGroups } from '../../options/up-flag-groups.ts';
import { configFlag, flagsOfFields } from '../../options/up-flags.ts';

/** The configuration of the components, as for `orrery up`. A deployment has flags of its own for the others, or only one value. */
export const componentFlags = flagsOfFields(
  fieldsKeptBy('deployment').filter(
    (field) => !['nodes', 'containers', 'topology', 'natsUrl', 'userServices', 'bus', 'controlApi'].includes(field),
  ),
);

/** Without defaults here: a directory keeps the flags of its last run. */
export const deploymentFlags = {
  ...configFlag,
  from: {
    value: 'BACKUP',
    about: "give a new directory a backup's keys and configuration, for orrery restore --deployment",
  },
  nodes: { value: 'N', about: 'number of nodes, up to 20 (default 1)' },
  'spare-nodes': {
    value: 'N',
    about: 'write credentials for so many more nodes, which kubectl scale starts (default 0)',
  },
  containers: { value: 'simulated|runc', about: 'runc: real nodes, in privileged pods (default simulated)' },
  topology: {
    value: 'single|ha',
    about: 'ha: three of NATS, storage and API server, and two of each leader (default single, also called dev)',
  },
  'nats-url': { value: 'URL', about: 'use your own NATS, as orrery up does; the files that it names are copied' },
  namespace: { short: 'n', value: 'NAMESPACE', about: 'where the services run in the outer cluster (default orrery)' },
  server: { value: 'URL', about: "the API's external URL, for its certificate (default https://127.0.0.1:16443)" },
  registry: { value: 'HOST[/PATH]', about: 'where the images are (default orrery.local)' },
  'node-folder': { value: 'DIR', about: 'host directory of real nodes (default /var/lib/orrery-nodes/NAMESPACE)' },
  service: {
    value: 'FILE',
    multiple: true,
    about: 'also deploy your own service, with the dependencies of its project',
  },
  reset: { value: 'LIST', about: 'options of the last run to drop: service, or flags of the components' },
  ...componentFlags,
} satisfies Flags;

export const imageFlags = {
  tag: { value: 'TAG', about: "the images' tag (default: one that follows from each image's content)" },
  push: { about: "also push them to the deployment's --registry, with skopeo" },
} satisfies Flags;

/** The components' flags have the headings that they have for `up`. */
export const deploymentFlagGroups = Object.fromEntries([
  ['Common options', Object.keys(deploymentFlags).filter((flag) => !(flag in componentFlags) && flag !== 'from')],
  ['Restoring', ['from']],
  ...Object.entries(upFlagGroups).map(([heading, flags]) => [
    heading.replace('Common options', 'Kubernetes'),
    flags.filter((flag) => flag in componentFlags),
  ]),
]);
