import { type ApiObject, Service } from '@orrery/api/objects';
import { missingObject } from '../../engine/causes.ts';
import { rejectedCreationText } from '../../engine/rejected-requests.ts';
import type { Finding } from '../../engine/rule.ts';
import type { Statement } from '../../model/diagnosis.ts';
import { type ObjectId, objectId } from '../../model/object-id.ts';
import { listText } from '../../text/words.ts';
import type { ClusterView } from '../../view/cluster-view.ts';
import { graceMs, problemAfter } from '../relations/grace-period.ts';
import { endpointTrouble } from './service-endpoints.ts';

/** A reference to a Service, as Ingresses, routes, webhooks and APIServices have them. */
export interface Backend {
  readonly namespace: string | undefined;
  readonly name: string;
  /** A number or name. */
  readonly port?: string | number | undefined;
}

/** The finding of `user`, with `symptom` as its text, if the backend cannot serve it. It is `healthy` if the backend is scaled to zero. */
export function backendTrouble(
  view: ClusterView,
  user: ApiObject,
  { namespace, name, port }: Backend,
  symptom: string,
): Finding | undefined {
  const object = objectId(Service, namespace, name);
  const service = view.get(Service, namespace, name);
  const dangling = problemAfter(view, user.metadata.creationTimestamp, graceMs.reference);
  if (!service) {
    const cause = missingInNamespace(view, object);
    return cause && dangling('BackendNotFound', symptom, { cause });
  }
  if (service.spec.type === 'ExternalName') return undefined;
  const all = service.spec.ports ?? [];
  const ports = all.filter((one) => port === undefined || one.port === port || one.name === port);
  if (ports.length === 0 && all.length > 0) {
    const offered = all.map((one) => (one.name ? `${one.port} (${one.name})` : `${one.port}`));
    const cause = { object, reason: 'PortNotFound', text: `has no port ${port}, only ${listText(offered)}` };
    return dangling('BackendPortNotFound', symptom, { cause });
  }
  const trouble = endpointTrouble(service, view, ports);
  if (!trouble) return undefined;
  const { health, reason, text, fields, dependsOn, cause = { object, reason, text, fields } } = trouble;
  const claim = health === 'unknown' ? symptom.replace('cannot', 'probably cannot') : symptom;
  return { health, reason: 'BackendUnavailable', text: claim, dependsOn, cause };
}

/** As `missingObject`, with the namespaces that do have an object of that name. */
export function missingInNamespace(view: ClusterView, id: ObjectId): Statement | undefined {
  const cause = missingObject(view, id);
  // A rejected request to create it says more.
  if (!cause || rejectedCreationText(view, id)) return cause;
  const namesakes = view.list(id).filter(({ metadata }) => metadata.name === id.name);
  if (namesakes.length === 0) return cause;
  const namespaces = listText(namesakes.map(({ metadata }) => metadata.namespace ?? ''));
  return { ...cause, text: `does not exist in namespace ${id.namespace}, only in ${namespaces}` };
}
