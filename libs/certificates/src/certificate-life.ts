import { X509Certificate } from 'node:crypto';
import type { Milliseconds } from '@orrery/runtime';
import type { KeyPair } from './key-pair.ts';

const day: Milliseconds = 86_400_000;
/** How long certificates are valid from their making on. */
export const leafLifetime: Milliseconds = 365 * day;
export const authorityLifetime: Milliseconds = 10 * 365 * day;

/** Is less than a third of its life left, or more than all of it? The latter is so in clusters that an earlier version has made. */
export function isLeafDue(keyPair: KeyPair, now: Milliseconds): boolean {
  const left = timeLeft(keyPair, now);
  return left < leafLifetime / 3 || left > leafLifetime + day;
}

export function isAuthorityDue(keyPair: KeyPair, now: Milliseconds): boolean {
  return timeLeft(keyPair, now) < authorityLifetime / 3;
}

/** Negative once it has expired. */
export function timeLeft({ certificate }: KeyPair, now: Milliseconds): Milliseconds {
  return new X509Certificate(certificate).validToDate.getTime() - now;
}

/** Each server renews the CA on its own, with the same key. Answers `other` if it is only such a copy that expires no sooner, and otherwise `own`. */
export function laterCopy(own: string, other: string | undefined): string {
  try {
    if (other === undefined || other === own) return own;
    const [known, found] = [new X509Certificate(own), new X509Certificate(other)];
    const areSingle = known.toString().trim() === own.trim() && found.toString().trim() === other.trim();
    const isCopy = found.ca && found.subject === known.subject && found.publicKey.equals(known.publicKey);
    return areSingle && isCopy && found.verify(known.publicKey) && found.validToDate >= known.validToDate ? other : own;
  } catch {
    return own;
  }
}
