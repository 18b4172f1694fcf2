import {
  type ApiObject,
  keyOf,
  keyText,
  type ObjectKey,
  type Secret,
  type Service,
  type ServicePort,
} from '@orrery/api/objects';
import type { Lister } from '@orrery/client';
import type { Certificate, ServicePortName } from '../routing/route.ts';
import { certificateIn } from './certificates.driver.ts';

/** Looks up what one plan refers to, and remembers it: changes of other objects need no new plan. */
export class References {
  private readonly used = new Set<string>();

  constructor(
    private readonly services: Pick<Lister<Service>, 'get'>,
    private readonly secrets: Pick<Lister<Secret>, 'get'>,
  ) {}

  includes(object: ApiObject): boolean {
    return this.used.has(keyText(keyOf(object)));
  }

  service(key: ObjectKey): Service | undefined {
    this.used.add(keyText(key));
    return this.services.get(key);
  }

  /** Why the port can have no endpoints. */
  problemOf(backend: ServicePortName): string | undefined {
    const service = this.service(backend);
    const subject = `the Service ${keyText(backend)}`;
    if (!service) return `${subject} does not exist`;
    if (service.spec.type === 'ExternalName') return `${subject} is an ExternalName, which is not followed`;
    return portOf(service, backend) ? undefined : `${subject} has no TCP port ${backend.port}`;
  }

  /** The certificate, or why there is none. */
  certificate(key: ObjectKey): Certificate | string {
    this.used.add(keyText(key));
    const secret = this.secrets.get(key);
    if (!secret) return `there is no Secret ${keyText(key)} of the type kubernetes.io/tls`;
    const certificate = certificateIn(secret);
    return typeof certificate === 'string' ? `in the Secret ${keyText(key)}, ${certificate}` : certificate;
  }
}

export function portOf(service: Service, wanted: ServicePortName): ServicePort | undefined {
  return service.spec.ports?.find(
    ({ name, port, protocol = 'TCP' }) => protocol === 'TCP' && (port === wanted.port || name === wanted.port),
  );
}
