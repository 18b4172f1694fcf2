import type { Status } from '@orrery/api/objects';
import type { RawAnswer } from '@orrery/testing';
import type { Finding } from './finding.ts';

/** What the response to a create says about the object. */
export function responseFindings(response: RawAnswer): Finding[] {
  const rejections = rejectionsOf(response).map((message): Finding => ({ verdict: 'rejected', message }));
  return [...rejections, ...response.warnings.map(warningFinding)];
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
