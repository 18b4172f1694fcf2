/** The files that a component takes while it runs. They are in a Secret of their own, so a change of them restarts nothing. */
import type { BusUser } from '@orrery/bus';
import type { ClusterCertificates } from '@orrery/cluster';
import { type BrokerCertificates, natsUsersConfiguration, usersInConfiguration } from '@orrery/nats-server';
import { isLiveFile, type KeyPair, liveReference } from '@orrery/service';
import { possibleMembers } from './components.ts';
import { acceptedPasswords, type Keys, loginOf, loginsOf, userOf } from './logins.ts';

/** All that is secret in a deployment, and what else changes while it runs. */
export interface Secrets extends Keys {
  readonly certificates: ClusterCertificates;
  readonly broker: BrokerCertificates;
  /** The files of `--nats-url`, by name. All services share them. */
  readonly natsFiles?: Readonly<Record<string, string>> | undefined;
  /** From `orrery deployment scale-storage`. */
  readonly storageReplicas?: number | undefined;
}

export type Files = Readonly<Record<string, string>>;

export const accessFile = 'access.conf';
export const busKeyFile = 'bus.pem';

export function jsonText(content: object): string {
  return `${JSON.stringify(content, undefined, 2)}\n`;
}

export function pemOf({ certificate, key }: KeyPair): string {
  return `${certificate}\n${key}`;
}

/** The text of a service's file with references in place of its leaf certificates and permissions, and the text of its live file. */
export function splitOffLive(file: object, user: string, secrets: Secrets): { text: string; liveText: string } {
  const known = liveValuesOf(user, secrets);
  const nameByText = new Map(leavesOf(secrets).map(([name, text]) => [text, name]));
  const nameByReference = new Map(Object.keys(known).map((name) => [liveReference(name), name]));
  const values: Record<string, unknown> = {};
  const replacer = (key: string, value: string): string => {
    const name = key === 'componentRights' ? key : (nameByText.get(value) ?? nameByReference.get(value));
    if (name === undefined) return value;
    values[name] = known[name] ?? value;
    return liveReference(name);
  };
  return { text: jsonText(JSON.parse(JSON.stringify(file, replacer))), liveText: jsonText(values) };
}

/** Each user under all its accepted logins. */
export function accessText(users: readonly BusUser[], keys: Keys): string {
  const logins = users.flatMap((user) =>
    acceptedPasswords(keys).map((passwords) => {
      const { login, password } = loginOf(user.name, passwords);
      return { ...user, name: login, password };
    }),
  );
  return natsUsersConfiguration(logins);
}

/** A component's live files with these secrets. Permissions stay, so this needs none of the user's code. */
export function refreshed(files: Files, secrets: Secrets): Files {
  const refresh = (name: string, text: string): string => {
    if (name === busKeyFile) return pemOf(secrets.broker[accessFile in files ? 'server' : 'client']);
    if (isLiveFile(name)) {
      const values: Record<string, unknown> = JSON.parse(text);
      const known = liveValuesOf(userOf(String(values.login)), secrets);
      return jsonText(Object.fromEntries(Object.entries(values).map(([key, value]) => [key, known[key] ?? value])));
    }
    const users = usersInConfiguration(text).map((user) => ({ ...user, name: userOf(user.name) }));
    return accessText([...new Map(users.map((user) => [user.name, user])).values()], secrets);
  };
  return Object.fromEntries(Object.entries(files).map(([name, text]) => [name, refresh(name, text)]));
}

function liveValuesOf(user: string, secrets: Secrets): Record<string, unknown> {
  return {
    ...loginOf(user, loginsOf(secrets).inUse),
    ...Object.fromEntries(leavesOf(secrets)),
    addedMembers: possibleMembers.slice(1, secrets.storageReplicas ?? 1),
  };
}

function leavesOf({ certificates }: Secrets): [name: string, text: string][] {
  const { apiserver, apiserverToKubelet, frontProxy, metricsServer, kubelets } = certificates;
  return Object.entries({ apiserver, apiserverToKubelet, frontProxy, metricsServer, ...kubelets }).flatMap(
    ([name, pair]) => Object.entries(pair ?? {}).map(([part, text]): [string, string] => [`${name}.${part}`, text]),
  );
}
