import { baselineOf, type Difference, differencesFrom, idOf, kindOf, type State } from './comparison.ts';

/** The states that a change of a spec from A to B is judged by. */
export interface UpdateStates {
  /** After creations with A. */
  readonly before: readonly State[];
  /** After creations with B. */
  readonly created: readonly State[];
  /** After the update from A to B. */
  readonly updated: State;
}

const immutablePaths: Readonly<Record<string, RegExp>> = {
  StatefulSet: /^spec\.(volumeClaimTemplates|serviceName|podManagementPolicy|selector)/,
  Deployment: /^spec\.selector/,
  DaemonSet: /^spec\.selector/,
  Service: /^spec\.(clusterIP|ipFamilies|loadBalancerClass)/,
  Secret: /^type$/,
  RoleBinding: /^roleRef/,
  ClusterRoleBinding: /^roleRef/,
  StorageClass: /^(parameters|provisioner|reclaimPolicy|volumeBindingMode)/,
};
const hashSuffix = /-(?=[a-z]*\d|[^aeiou-]+$|[a-f]+$)[a-z0-9]{5,}$/;

/** What B changes in a creation, the same way each time, and does not change so in an update. */
export function missedUpdates({ before, created, updated }: UpdateStates, ignore: readonly string[]): Difference[] {
  const target = baselineOf(created);
  const original = baselineOf(before);
  const effects = new Set(differencesFrom(original, target.state).map(({ key, path }) => idOf(key, path)));
  const isRepeatable = (key: string) =>
    before.every((state) => state.has(key)) &&
    ![...ignore, ...original.masked].some((id) => id.startsWith(`${key} data`));
  return differencesFrom(target, updated, ignore).filter(
    (one) =>
      (effects.has(one.key) || effects.has(idOf(one.key, one.path))) &&
      followsSpec(one, target.state, isRepeatable(one.key)) &&
      !isImmutable(one, updated),
  );
}

export function isImmutable({ key, path }: Difference, state: State): boolean {
  return !!(
    immutablePaths[kindOf(key)]?.test(path) || state.get(key)?.some((fields) => fields.get('immutable') === 'true')
  );
}

/**
 * False for what may depend on earlier specs. Kubernetes itself keeps PVCs, Jobs and the broken pods of a StatefulSet. Operators keep generated
 * credentials and old revisions, and record what has happened in a status or a counter. `isRepeatable`: each creation gives it the same data.
 */
export function followsSpec({ key, path, expected, actual }: Difference, wanted: State, isRepeatable = false): boolean {
  const kind = kindOf(key);
  if (['Pod', 'PersistentVolumeClaim', 'Job'].includes(kind) || kind.endsWith('Revision')) return false;
  if (path !== '') return !/^status|(annotations|labels)\..*(generation|revision)$/i.test(path);
  if (Number(actual) < Number(expected)) return true;
  const stemOf = (name: string) => name.replace(hashSuffix, '-*');
  return (
    (kind !== 'Secret' || isRepeatable) &&
    ![...wanted.keys()].some((other) => other !== key && stemOf(other) === stemOf(key))
  );
}

/** Ends the headline of such a finding. */
export const missedUpdateText = 'does not follow an update';
