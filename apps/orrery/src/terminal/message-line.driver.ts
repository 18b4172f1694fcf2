/** Set by a program of Orrery that runs a command, and reads its warnings and its error. With the value `all`, it also reads its notes and progress. */
export const jsonMessagesVariable = 'ORRERY_JSON_MESSAGES';

export type MessageKind = 'error' | 'warn' | 'note' | 'progress';

const wanted = process.env[jsonMessagesVariable];
// A cluster that the command starts must not inherit it.
delete process.env[jsonMessagesVariable];

export const areAllMessagesJson = wanted === 'all';

/** For standard error. */
export function messageLine(message: string, kind: MessageKind = 'warn'): string {
  if (wanted === undefined) return `orrery: ${message}`;
  return JSON.stringify(areAllMessagesJson ? { kind, message } : { message });
}
