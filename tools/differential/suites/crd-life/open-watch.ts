import { setTimeout as sleep } from 'node:timers/promises';
import type { ApiConnection } from '../../run/api-connection.ts';

interface WatchEvent {
  readonly type: string;
  readonly object: { readonly code?: number; readonly metadata: { readonly name?: string } };
}

export interface OpenWatch {
  readonly code: number;
  /** Waits for the server to end it. The events are ordered by object. */
  outcome(): Promise<{ end: string; events: WatchEvent[] }>;
}

const endTimeoutMs = 40_000;
const attemptsMax = 300;

/** With `isListable`, a 429 means only that upstream's watch cache is still filling. */
export async function openWatch(connection: ApiConnection, path: string, isListable: boolean): Promise<OpenWatch> {
  let response = await connection.open({ path });
  for (let attempt = 1; isListable && response.statusCode === 429 && attempt < attemptsMax; attempt++) {
    response.resume();
    await sleep(100);
    response = await connection.open({ path });
  }
  const { statusCode: code = 0 } = response;
  response.setTimeout(0);
  let text = '';
  const ended = new Promise<string>((resolve) => {
    response.on('data', (chunk) => {
      text += chunk;
    });
    response.on('end', () => resolve('closed')).on('error', () => resolve('broken'));
  });
  return {
    code,
    async outcome() {
      const end = await Promise.race([ended, sleep(endTimeoutMs, 'still open', { ref: false })]);
      if (end === 'still open') response.destroy();
      if (code !== 200) return { end: `refused with ${code}`, events: [] };
      const all = text
        .split('\n')
        .slice(0, -1)
        .map((line): WatchEvent => JSON.parse(line));
      // Orrery names a failed conversion in a last event, where upstream only closes the watch.
      const error = all.find(({ type, object }) => type === 'ERROR' && object.code !== 500);
      const nameOf = ({ object }: WatchEvent) => object.metadata.name ?? '';
      const events = all.filter(({ type }) => type !== 'ERROR').sort((a, b) => nameOf(a).localeCompare(nameOf(b)));
      return { end: error ? `error ${error.object.code}` : end, events };
    },
  };
}
