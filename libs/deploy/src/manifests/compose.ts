import type { NodeAccess } from '@orrery/service';
import {
  brokerCluster,
  type Choices,
  type Component,
  capabilitiesOf,
  commandOf,
  configFolder,
  dataFolder,
  imageOf,
  nodeHost,
  nodesFolder,
  ports,
  replicasOf,
} from '../plan/components.ts';
import type { Part } from '../plan/configuration.ts';

/** By these, `--deployment` finds the containers. */
export const composeLabels = {
  deployment: 'orrery.dev/deployment',
  component: 'orrery.dev/component',
  program: 'orrery.dev/program',
};

/** A Compose file with a container for each program of each replica. NATS, the dashboard and the API servers are published on loopback, the first at the port of `--server`. */
export function composeFile(parts: readonly Part[], choices: Choices, identity: string): object {
  const services: Record<string, object> = {};
  const volumes: Record<string, object> = {};
  for (const { component } of parts) {
    for (const replica of replicasOf(component.name, choices)) {
      volumes[replica] = {};
      for (const program of component.programs) {
        const name = component.programs.length === 1 ? replica : `${program}-${replica}`;
        const labels = {
          [composeLabels.deployment]: identity,
          [composeLabels.component]: component.name,
          [composeLabels.program]: program,
        };
        services[name] = { ...containerOf(component, program, replica, choices), labels };
      }
    }
  }
  return { services, volumes };
}

function containerOf(component: Component, program: string, replica: string, choices: Choices): object {
  const { name, onNode } = component;
  const { command, args } = commandOf(component, program, replica.replace(name, 'node'));
  return {
    image: imageOf(program, choices.registry, component.tag),
    entrypoint: command,
    command: args,
    hostname: replica,
    networks: { default: { aliases: [name === brokerCluster ? `${replica}.${name}` : program] } },
    volumes: [
      ...(name === nodeHost ? [] : [`./${name}/config:${configFolder}:ro`]),
      `${replica}:${dataFolder}`,
      ...(onNode ? [`${choices.nodeFolder}:${nodesFolder}:${onNode.sharesMounts ? 'rshared' : 'rslave'}`] : []),
    ],
    tmpfs: ['/tmp'],
    read_only: true,
    ...rightsOf(onNode),
    restart: 'unless-stopped',
    ...(program === 'apiserver' && { ports: [`127.0.0.1::${ports.api}`] }),
    ...(replica === 'apiserver-1' && { ports: [`127.0.0.1:${choices.server.port || 443}:${ports.api}`] }),
    ...(program === 'nats' && { ports: [`127.0.0.1::${ports.bus}`] }),
    ...(replica === 'dashboard-1' && { ports: [`127.0.0.1::${ports.dashboard}`] }),
  };
}

function rightsOf(access: NodeAccess | undefined): object {
  if (access === undefined) return { cap_drop: ['ALL'] };
  if (access.rights === 'privileged') return { user: '0', privileged: true };
  return { user: '0', cap_drop: ['ALL'], cap_add: capabilitiesOf(access) };
}
