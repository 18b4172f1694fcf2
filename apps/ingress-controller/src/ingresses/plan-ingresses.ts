import { deepEqual, Ingress, type IngressBackend, type IngressClass, keyOf } from '@orrery/api/objects';
import type { Plan, Warning } from '../entrances/entrance.ts';
import { addressesOf, nameConflict } from '../entrances/entrance-objects.ts';
import { className, controllerName } from '../ingress-config.ts';
import { oldestFirst } from '../references/oldest-first.ts';
import type { References } from '../references/references.ts';
import type { Backend, Certificate, Match, Route } from '../routing/route.ts';

const key = { namespace: 'kube-system', name: 'orrery-ingress' };

/** All Ingresses of our classes share one entrance. A fault of one becomes its warning and leaves the others alone. */
export function planIngresses(
  ingresses: readonly Ingress[],
  classes: readonly IngressClass[],
  references: References,
): Plan {
  const served = servedClasses(classes);
  const isOwn = ({ spec, metadata }: Ingress) =>
    served.has(spec.ingressClassName ?? metadata.annotations?.['kubernetes.io/ingress.class'] ?? '');
  const own = oldestFirst(ingresses.filter(isOwn));
  const service = references.service(key);
  const rules = new MergedRules(references);
  for (const ingress of own) {
    rules.add(ingress);
    rules.warn(ingress, 'NoAddress', nameConflict(service));
  }
  const { routes, certificates, warnings } = rules.result();
  const listeners = [
    { port: 80, hostname: '', routes },
    { port: 443, hostname: '', routes, certificates },
  ];
  const addresses = addressesOf(service);
  const movedAway = ingresses.filter((one) => !isOwn(one) && deepEqual(one.status.loadBalancer?.ingress, addresses));
  const status = (loadBalancer: object) => (object: Ingress) => ({ type: Ingress, object, status: { loadBalancer } });
  return {
    entrances: own.length > 0 ? [{ key, listeners }] : [],
    statuses: [...own.map(status(addresses.length > 0 ? { ingress: addresses } : {})), ...movedAway.map(status({}))],
    warnings,
  };
}

/** Their names. The empty one stands for Ingresses without a class, which belong to another controller's default class if there is one. */
function servedClasses(classes: readonly IngressClass[]): Set<string> {
  const names = new Set(['', className]);
  for (const { metadata, spec } of classes) {
    if (spec.controller === controllerName) {
      names.add(metadata.name);
      continue;
    }
    names.delete(metadata.name);
    if (metadata.annotations?.['ingressclass.kubernetes.io/is-default-class'] === 'true') names.delete('');
  }
  return names;
}

/** The rules of several Ingresses. The one that is added first wins a conflict. */
class MergedRules {
  private readonly routes = new Map<string, Route>();
  /** Default backends of Ingresses that have hosts, for other hosts. */
  private readonly lastResorts: Route[] = [];
  private readonly certificates = new Map<string, Certificate>();
  private readonly warnings: Warning[] = [];

  constructor(private readonly references: References) {}

  add(ingress: Ingress): void {
    const { rules = [], defaultBackend } = ingress.spec;
    const hosts = rules.length > 0 ? [...new Set(rules.map(({ host = '' }) => host))] : [''];
    for (const { host = '', http } of rules) {
      for (const { path = '', pathType, backend } of http?.paths ?? []) {
        const type = pathType === 'Exact' || pathType === 'Prefix' ? pathType : 'Start';
        this.addRoute(ingress, host, { type, path }, backend);
      }
    }
    if (defaultBackend) {
      const match = { type: 'Any', path: '' } as const;
      for (const host of hosts) this.addRoute(ingress, host, match, defaultBackend);
      this.lastResorts.push({ hostname: '', match, backends: this.backendsOf(ingress, defaultBackend) });
    }
    this.addCertificates(ingress, hosts);
  }

  warn(object: Ingress, reason: string, message: string | undefined): void {
    if (message) this.warnings.push({ object, reason, message });
  }

  result() {
    const { routes, lastResorts, certificates, warnings } = this;
    return { routes: [...routes.values(), ...lastResorts], certificates, warnings };
  }

  private addRoute(ingress: Ingress, hostname: string, match: Match, backend: IngressBackend): void {
    const id = `${match.type} ${hostname}${match.path}`;
    if (this.routes.has(id)) this.warn(ingress, 'Conflict', `an older rule serves ${hostname || '*'}${match.path}`);
    else this.routes.set(id, { hostname, isOneLabel: true, match, backends: this.backendsOf(ingress, backend) });
  }

  private backendsOf(ingress: Ingress, { service: named }: IngressBackend): Backend[] {
    const service = named && {
      ...keyOf(ingress),
      name: named.name,
      port: named.port?.name || (named.port?.number ?? 0),
    };
    this.warn(
      ingress,
      'InvalidBackend',
      service ? this.references.problemOf(service) : 'only Services can be backends',
    );
    return [{ weight: 1, service }];
  }

  private addCertificates(ingress: Ingress, hostsOfRules: readonly string[]): void {
    for (const { secretName: name, hosts = [] } of ingress.spec.tls ?? []) {
      const certificate = name
        ? this.references.certificate({ ...keyOf(ingress), name })
        : 'an entry of tls has no secretName';
      for (const host of hosts.length > 0 ? hosts : hostsOfRules) {
        if (typeof certificate === 'string') this.warn(ingress, 'InvalidCertificate', certificate);
        else if (!this.certificates.has(host)) this.certificates.set(host, certificate);
      }
    }
  }
}
