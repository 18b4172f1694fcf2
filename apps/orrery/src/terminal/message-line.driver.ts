/** Set by a program of Orrery that runs a command, and reads its warnings and its error. */
export const jsonMessagesVariable = 'ORRERY_JSON_MESSAGES';

const isJson = process.env[jsonMessagesVariable] !== undefined;
// A cluster that the command starts must not inherit it.
delete process.env[jsonMessagesVariable];

/** A warning or an error, for standard error. */
export function messageLine(message: string): string {
  return isJson ? JSON.stringify({ message }) : `orrery: ${message}`;
}
