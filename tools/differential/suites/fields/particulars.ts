import { parsedJson } from '../../run/api-connection.ts';
import { valueAt } from '../../run/json-path.ts';
import type { Session } from '../../run/session.ts';
import { maskAllocated } from './service-allocation.ts';

/** What the script of a sample must know about its kind. */
interface Particulars {
  /** Replaces what upstream chooses at random. */
  readonly mask?: (text: string) => string;
  /** The sample is never stored. Implied for kinds without the verb `update`. */
  readonly isCreateOnly?: boolean;
  /** The name only names the script, and is not sent. */
  readonly isNameless?: boolean;
  /** Creates what the sample refers to. */
  readonly prepare?: (session: Session) => Promise<unknown>;
  /** Whether the API server's own controllers are done with the stored object. They own its status, so the sample's is not stored. */
  readonly isSettled?: (stored: unknown) => boolean;
}

function hasCondition(type: string, status?: string): Particulars['isSettled'] {
  return (stored) =>
    ((valueAt(stored, 'status', 'conditions') ?? []) as { type: string; status: string }[]).some(
      (condition) => condition.type === type && condition.status === (status ?? condition.status),
    );
}

function createUnboundPod(session: Session): Promise<unknown> {
  const body = { metadata: { name: 'unbound' }, spec: { containers: [{ name: 'app', image: 'example.com/app:1' }] } };
  return session.prepare({ method: 'POST', path: `/api/v1/namespaces/${session.namespace}/pods`, body });
}

/** Upstream lists them in the order of a Go map. */
function sortRules(text: string): string {
  const sorted = (key: string, value: unknown) =>
    key.endsWith('esourceRules') && Array.isArray(value) ? value.map((rule) => JSON.stringify(rule)).sort() : value;
  return JSON.stringify(parsedJson(text), sorted) ?? text;
}

export const particulars: Readonly<Record<string, Particulars>> = {
  APIService: { isSettled: hasCondition('Available') },
  Binding: { prepare: createUnboundPod },
  CustomResourceDefinition: { isSettled: hasCondition('Established', 'True') },
  FlowSchema: { isSettled: hasCondition('Dangling') },
  LocalSubjectAccessReview: { isNameless: true },
  Pod: { mask: (text) => text.replace(/kube-api-access-\w{5}/g, 'kube-api-access-<random>') },
  SelfSubjectAccessReview: { isNameless: true },
  SelfSubjectRulesReview: { mask: sortRules },
  Service: { mask: maskAllocated },
  SubjectAccessReview: { isNameless: true },
};
