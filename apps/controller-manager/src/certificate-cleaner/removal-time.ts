import { X509Certificate } from 'node:crypto';
import type { CertificateSigningRequest } from '@orrery/api/objects';
import { type Milliseconds, orElse, parseTime } from '@orrery/runtime';

const hour: Milliseconds = 3_600_000;
/** For whoever asked, to fetch the answer. */
const answeredFor: Milliseconds = hour;
/** For an approval, and then for the signer. */
const waitingFor: Milliseconds = 24 * hour;

/** When nobody needs a request any more; `undefined` for one that stays. A certificate expires in real time, which is `clockAhead` behind the cluster's. */
export function removalTime(
  { metadata, status }: CertificateSigningRequest,
  clockAhead: Milliseconds = 0,
): Milliseconds | undefined {
  const { conditions = [], certificate } = status;
  if (conditions.length === 0) return later(metadata.creationTimestamp, waitingFor);
  const isIssued = Boolean(certificate) && conditions.some(({ type }) => type === 'Approved');
  const expiry = isIssued ? expiryOf(certificate) : undefined;
  const times = [
    ...conditions.map(({ type, lastUpdateTime }) => later(lastUpdateTime, timeAfter(type, isIssued))),
    expiry === undefined ? undefined : expiry + clockAhead,
  ].filter((time) => time !== undefined);
  return times.length === 0 ? undefined : Math.min(...times);
}

/** How long a request stays after a condition; `undefined` for conditions that end nothing. */
function timeAfter(condition: string, isIssued: boolean): Milliseconds | undefined {
  if (condition === 'Denied' || condition === 'Failed') return answeredFor;
  if (condition !== 'Approved') return undefined;
  return isIssued ? answeredFor : waitingFor;
}

function later(time: string | undefined, delay: Milliseconds | undefined): Milliseconds | undefined {
  const start = parseTime(time ?? '');
  return start === undefined || delay === undefined ? undefined : start + delay;
}

/** Of the first certificate of a PEM text in base64; `undefined` where it cannot be read: signers may be anybody's. */
function expiryOf(certificate = ''): Milliseconds | undefined {
  return orElse(() => new X509Certificate(Buffer.from(certificate, 'base64')).validToDate.getTime(), undefined);
}
