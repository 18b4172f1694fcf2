import { createHmac } from 'node:crypto';
import { type BrokerCertificates, busUserName, natsServerConfiguration, serviceUsers } from '@orrery/bus';
import { busServices, type ClusterCertificates, clusterLayout, planCluster, type ServicePlan } from '@orrery/orrery';
import type { ServiceFile } from '@orrery/service';
import {
  type Choices,
  type Component,
  configFileOf,
  configFolder,
  dataFolder,
  ports,
  probePortOf,
  replicasOf,
} from './components.ts';

/** All that is secret in a deployment. */
export interface Secrets {
  readonly certificates: ClusterCertificates;
  readonly broker: BrokerCertificates;
  /** The passwords of the bus are derived from it, so that a second run gives the same ones. */
  readonly passwordKey: string;
}

const cluster = 'orrery';
const tls = { caFile: `${configFolder}/bus-ca.pem`, certFile: `${configFolder}/bus.pem` };

/** The files that a component finds in `configFolder`, by name. They hold no other component's password or key. */
export function configurationOf(component: Component, choices: Choices, secrets: Secrets): Record<string, string> {
  const isBroker = component.name === 'nats';
  const { certificate, key } = isBroker ? secrets.broker.server : secrets.broker.client;
  return {
    'bus-ca.pem': secrets.broker.authority.certificate,
    'bus.pem': `${certificate}\n${key}`,
    ...(isBroker
      ? { [configFileOf(component, 'nats', '')]: brokerFile(choices, secrets) }
      : serviceFiles(component, choices, secrets)),
  };
}

function brokerFile(choices: Choices, secrets: Secrets): string {
  const nodes = replicasOf('node', choices);
  const users = serviceUsers({
    cluster,
    nodes,
    password: (user) => passwordOf(user, secrets),
    services: busServices([]),
  });
  return natsServerConfiguration({ host: '0.0.0.0', port: ports.bus, storeFolder: dataFolder, users, tls });
}

function serviceFiles(component: Component, choices: Choices, secrets: Secrets): Record<string, string> {
  const nodes = replicasOf('node', choices);
  const storageReplicas = replicasOf('storage', choices).length;
  const shape = { containers: 'simulated' as const, nodes, storageReplicas, apiPort: ports.api };
  const files: Record<string, string> = {};
  for (const plan of planCluster(shape, clusterLayout(dataFolder), secrets.certificates)) {
    if (!component.programs.includes(plan.service)) continue;
    const user = busUserName(plan.role);
    const file: ServiceFile<object> = {
      cluster,
      instance: '$(HOSTNAME)',
      bus: {
        servers: [`nats:${ports.bus}`],
        user,
        password: passwordOf(user, secrets),
        tls: { ...tls, keyFile: tls.certFile },
      },
      folder: `${dataFolder}/${plan.service}`,
      probePort: probePortOf(component, plan.service),
      settings: { ...plan.settings, ...inContainer(plan) },
    };
    files[configFileOf(component, plan.service, plan.instance)] = `${JSON.stringify(file, undefined, 2)}\n`;
  }
  return files;
}

/** The settings that differ from those on one machine, where all services meet on loopback. */
function inContainer({ service, settings }: ServicePlan): object {
  switch (service) {
    case 'storage':
      return { member: '$(HOSTNAME)', dataFolder: `${dataFolder}/${service}` };
    case 'apiserver':
      return { https: { ...settings.https, bindAddress: '0.0.0.0' } };
    case 'kubelet':
      return { nodeIp: '$(ADDRESS)', https: { ...settings.https, bindAddress: '0.0.0.0', port: ports.kubelet } };
    case 'container-runtime':
      return { streaming: { ...settings.streaming, bindAddress: '$(ADDRESS)' } };
    default:
      return {};
  }
}

function passwordOf(user: string, { passwordKey }: Secrets): string {
  return createHmac('sha256', passwordKey).update(user).digest('hex');
}
