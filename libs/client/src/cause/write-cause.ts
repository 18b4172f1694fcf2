import type { RecordedSpan } from '@orrery/runtime';

/** Why a client writes. It is stored with each version that it writes, for `orrery why`. */
export interface WriteCause {
  readonly controller: string;
  readonly reconcileId?: string;
  /** The revisions that led to the write. */
  readonly triggers: readonly number[];
  /** The resourceVersion of the object that is being reconciled. */
  readonly subject?: number;
  /** What started the run, where no change did. */
  readonly delayedBy?: 'timer' | 'retry';
  /** Of the run, where it is traced. The client's requests are its children. */
  readonly span?: RecordedSpan | undefined;
}

/** Other API servers ignore it. */
export const causeHeader = 'orrery-cause';
/** Of one write. */
export const triggersMax = 8;
const controllerLengthMax = 128;

const revision = String.raw`\d{1,15}`;
const header = new RegExp(
  String.raw`^([\w.~%!*'()-]{1,1536});([\w-]{0,64});((?:${revision},){0,${triggersMax - 1}}${revision})?;(${revision})?;(timer|retry)?$`,
);

/** `CONTROLLER;RECONCILE-ID;TRIGGER,…;SUBJECT;DELAYED-BY`. Only the controller is required; it is URL-encoded. */
export function causeText({ controller, reconcileId = '', triggers, subject, delayedBy }: WriteCause): string {
  const name = encodeURIComponent(controller.slice(0, controllerLengthMax).toWellFormed());
  return `${name};${reconcileId};${triggers.slice(-triggersMax).join()};${subject || ''};${delayedBy ?? ''}`;
}

/** `undefined` where the text is malformed: no write fails because of its cause. */
export function parseCause(text: string): WriteCause | undefined {
  const [, name, reconcileId, triggers, subject, delayedBy] = header.exec(text) ?? [];
  if (name === undefined) return undefined;
  try {
    return {
      controller: decodeURIComponent(name).slice(0, controllerLengthMax).toWellFormed(),
      reconcileId,
      triggers: triggers?.split(',').map(Number) ?? [],
      subject: Number(subject ?? 0),
      delayedBy: delayedBy as WriteCause['delayedBy'],
    };
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
}

/** As a trigger or subject; 0 for none, and for a resourceVersion that is no number. */
export function revisionOf(object: { readonly metadata: { readonly resourceVersion?: string } } | undefined): number {
  const revision = Number(object?.metadata.resourceVersion);
  return Number.isSafeInteger(revision) ? revision : 0;
}
