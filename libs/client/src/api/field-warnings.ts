const warningsMax = 100;
const emitted = new Set<string>();

/**
 * Emits the server's warnings about unknown fields as process warnings, each once. The server has dropped those fields, and in plain JavaScript nothing else
 * would show a misspelt one. `subject` names the resource.
 */
export function emitFieldWarnings(subject: string, warnings: readonly string[] = []): void {
  for (const warning of warnings) {
    const text = `${subject}: ${warning}`;
    if (!warning.startsWith('unknown field ') || emitted.has(text)) continue;
    if (emitted.size >= warningsMax) emitted.clear();
    emitted.add(text);
    process.emitWarning(text, 'UnknownFieldWarning');
  }
}
