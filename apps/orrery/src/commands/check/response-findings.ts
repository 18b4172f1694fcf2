import type { Status } from '@orrery/api/objects';
import type { RawAnswer } from '@orrery/testing';
import type { Finding } from './finding.ts';

/** What the response to a create says about the object. */
export function responseFindings(response: RawAnswer): Finding[] {
  const rejections = rejectionsOf(response).map((message): Finding => ({ verdict: 'rejected', message }));
  return [...rejections, ...response.warnings.map(warningFinding)];
}

/** What the response to a server-side apply adds to a create that succeeded. Kinds such as TokenReview cannot be applied at all. */
export function applyFindings(response: RawAnswer): Finding[] {
  if (response.status === 404 || response.status === 405) return [];
  return rejectionsOf(response)
    .filter((message) => !message.includes('some validation rules were not checked'))
    .map((message) => message.replace(/^failed to create typed patch object \(.*?\): (errors:\s*)?/, ''))
    .flatMap((message) => message.split('\n'))
    .map((message) => ({ verdict: 'warning', message: `server-side apply rejects ${message.replace(/^\s*\./, '')}` }));
}

function rejectionsOf(response: RawAnswer): string[] {
  if (response.status < 300) return [];
  const { reason, message = response.text, details }: Partial<Status> = response.body ?? {};
  // It has passed validation, and applying it would update the object that every cluster has.
  if (reason === 'AlreadyExists') return [];
  const causes = reason === 'Invalid' ? (details?.causes ?? []) : [];
  return causes.length > 0 ? causes.map((cause) => `${cause.field}: ${cause.message}`) : [message];
}

/** Warnings have no type, only upstream's texts. */
function warningFinding(message: string): Finding {
  if (message.startsWith('unknown field ')) return { verdict: 'dropped', message };
  return { verdict: /deprecated|non-functional/i.test(message) ? 'deprecated' : 'warning', message };
}
