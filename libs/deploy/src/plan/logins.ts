import { createHmac } from 'node:crypto';

/** One set of NATS passwords. NATS takes one password for a name, so each generation has names of its own. */
export interface Passwords {
  readonly generation: number;
  readonly key: string;
}

export interface Logins {
  /** What the services log in with. */
  readonly inUse: Passwords;
  /** During a rotation: the next passwords, or the previous ones. */
  readonly alsoAccepted?: Passwords | undefined;
}

export interface Keys {
  /** The first passwords are derived from it, so that a second run gives the same ones. */
  readonly passwordKey: string;
  /** Absent before the first rotation. */
  readonly logins?: Logins | undefined;
}

export function firstPasswords({ passwordKey }: Keys): Passwords {
  return { generation: 0, key: passwordKey };
}

export function loginsOf(keys: Keys): Logins {
  return keys.logins ?? { inUse: firstPasswords(keys) };
}

export function acceptedPasswords(keys: Keys): Passwords[] {
  const { inUse, alsoAccepted = [] } = loginsOf(keys);
  return [inUse, alsoAccepted].flat();
}

export function loginOf(user: string, { generation, key }: Passwords): { login: string; password: string } {
  return { login: generation === 0 ? user : `${user}@${generation}`, password: derived(user, key) };
}

export function userOf(login: string): string {
  return login.replace(/@\d+$/, '');
}

/** Tells a deployment from all others, also from one that was restored with its CA. It is no secret. */
export function identityOf({ passwordKey }: Keys): string {
  return derived('identity of the deployment', passwordKey).slice(0, 16);
}

export function accountOwnerOf({ passwordKey }: Keys): string {
  return derived('account owner', passwordKey);
}

function derived(purpose: string, key: string): string {
  return createHmac('sha256', key).update(purpose).digest('hex');
}
