import type { ApiObject, ConfigMap, Deployment, Service } from '@orrery/api/objects';

/** Kinds that hold data or record one run: nobody expects them back after a deletion. */
const irreplaceable = ['PersistentVolumeClaim', 'PersistentVolume', 'Job', 'ControllerRevision'];

/** Should the controller that created it repair it? */
export function isKeptByOwner({ kind, metadata }: ApiObject): boolean {
  return !!metadata.ownerReferences?.length && !metadata.deletionTimestamp && !irreplaceable.includes(kind);
}

/** A strategic merge patch of a field that the object's creator has surely set; `undefined` for kinds without one. */
export function driftPatch(object: ApiObject): object | undefined {
  switch (`${object.apiVersion} ${object.kind}`) {
    case 'v1 ConfigMap': {
      const { data = {}, immutable } = object as ConfigMap;
      const [key] = Object.keys(data);
      return key === undefined || immutable ? undefined : { data: { [key]: 'edited' } };
    }
    case 'v1 Service': {
      const [key] = Object.keys((object as Service).spec.selector ?? {});
      return key === undefined ? undefined : { spec: { selector: { [key]: 'edited' } } };
    }
    case 'apps/v1 Deployment':
    case 'apps/v1 StatefulSet':
    case 'apps/v1 DaemonSet': {
      const name = (object as Deployment).spec.template.spec?.containers[0]?.name;
      return { spec: { template: { spec: { containers: [{ name, image: 'edited:1' }] } } } };
    }
    default:
      return undefined;
  }
}
