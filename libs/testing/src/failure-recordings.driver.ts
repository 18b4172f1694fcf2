import { randomUUID } from 'node:crypto';
import { resolve } from 'node:path';
import { errorMessage } from '@orrery/runtime';

/** Where failures save their cluster's recording: the option, or else `ORRERY_RECORDING_DIR`. `undefined`: they do not. */
export function recordingDirectory(option: string | undefined): string | undefined {
  return option || process.env.ORRERY_RECORDING_DIR || undefined;
}

/** Test files run in parallel and share the directory. */
export function newRecordingFile(directory: string): string {
  return resolve(directory, `failure-${randomUUID().slice(0, 8)}.orrery`);
}

/** Saves a recording and names it in the error. A failure to save is added too, and never replaces the test's own error. */
export async function attachRecording(
  error: Error,
  directory: string,
  save: (file: string) => Promise<unknown>,
): Promise<void> {
  const file = newRecordingFile(directory);
  const note = await save(file).then(
    () => `The cluster's history was saved. To see it: orrery dashboard ${file}`,
    (failure: unknown) => `The cluster's history was not saved: ${errorMessage(failure)}`,
  );
  const { message, stack } = error;
  error.message = `${message}\n\n${note}`;
  if (stack !== undefined) error.stack = stack.replace(message, () => error.message);
}
