import {
  type Choices,
  type Component,
  components,
  configFileOf,
  configFolder,
  dataFolder,
  imageOf,
  ports,
  replicasOf,
} from './components.ts';

/** A Compose file with a container for each program of each replica. The first API server is published on loopback. */
export function composeFile(choices: Choices): object {
  const services: Record<string, object> = {};
  const volumes: Record<string, object> = {};
  for (const component of components) {
    for (const replica of replicasOf(component.name, choices)) {
      volumes[replica] = {};
      for (const program of component.programs)
        services[program === component.name ? replica : `${program}-${replica}`] = containerOf(
          component,
          program,
          replica,
          choices,
        );
    }
  }
  return { services, volumes };
}

function containerOf(component: Component, program: string, replica: string, { server }: Choices): object {
  return {
    image: imageOf(program),
    command: [`${configFolder}/${configFileOf(component, program, replica)}`],
    hostname: replica,
    networks: { default: { aliases: [program] } },
    volumes: [`./${component.name}/config:${configFolder}:ro`, `${replica}:${dataFolder}`],
    tmpfs: ['/tmp'],
    read_only: true,
    cap_drop: ['ALL'],
    restart: 'unless-stopped',
    ...(replica === 'apiserver-1' && { ports: [`127.0.0.1:${server.port || 443}:${ports.api}`] }),
  };
}
