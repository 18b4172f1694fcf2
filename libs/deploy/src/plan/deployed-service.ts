import { UsageError, type UserService } from '@orrery/cluster';
import { ORRERY_VERSION } from '@orrery/service';
import { components, type DeployedService, ports } from './components.ts';

/** Entries of a deployment's directory, and names of its objects and passwords. */
const reservedNames = [
  ...['bases', 'chart', 'images', 'kubeconfig', 'monitoring', 'monitors', 'overlays', 'default', 'routes'],
  ...components.flatMap(({ name }) => [name, `${name}-metrics`]),
];

/** New content is a new tag, which rolls the pod. */
export function tagOf(digest: string): string {
  return `${ORRERY_VERSION}-${digest.slice(0, 12)}`;
}

/** `digest` is that of its code. Throws `UsageError`. */
export function deployedService(definition: UserService, digest: string): DeployedService {
  const { name, file, replicas, servesWebhooks } = definition;
  if (reservedNames.includes(name) || name.startsWith('nats-') || name.endsWith('-live'))
    throw new UsageError(`--service ${file}: the name "${name}" is taken in a deployment; rename the service`);
  if (replicas)
    throw new UsageError(
      `--service ${file}: a deployment starts one replica of it; remove replicas, and scale its StatefulSet`,
    );
  // Numbered, so that the dashboard and `orrery chaos` know the instance's name.
  const component = { name, programs: [name], tag: tagOf(digest), isNumbered: true, isDurable: true };
  const webhooks = { serves: { to: 'apiserver' }, webhookPort: ports.webhooks } as const;
  return { definition, component: { ...component, ...(servesWebhooks && webhooks) } };
}
