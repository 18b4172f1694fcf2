import type { History } from '@orrery/history';
import type { Host } from '@orrery/runtime';
import type { DecryptedHistory } from './decrypted-history.ts';
import type { PastApiServer, PastOptions } from './past-api-server.ts';

/** A read-only API server for one revision. Its code is loaded with the first call. Throws `HistoryError`. */
export async function startPastApiServer(options: PastOptions): Promise<PastApiServer> {
  return (await import('./past-api-server.ts')).PastApiServer.start(options);
}

/** `history` with the objects that the `EncryptionConfiguration` at `path` can decrypt in plain text. Throws `EncryptionConfigurationError`. */
export async function decryptHistory(history: History, path: string, host: Host): Promise<DecryptedHistory> {
  return (await import('./decrypted-history.ts')).DecryptedHistory.open(history, path, host);
}
