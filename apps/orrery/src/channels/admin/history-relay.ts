import { askAdmin } from './admin-socket.driver.ts';

/** The bus of a `RemoteHistory` whose queries the launcher passes on. `failure` makes the error for why the recorder has not responded. */
export function historyRelay(
  adminSocket: string,
  timeoutMs: number,
  failure: (problem: string) => Error | Promise<Error>,
) {
  const request = async (_subject: string, query: Uint8Array): Promise<Uint8Array> => {
    const response = await askAdmin(adminSocket, ['history', Buffer.from(query).toString('base64url')], timeoutMs);
    if ('base64' in response) return Buffer.from(response.base64, 'base64url');
    throw await failure(response.problem);
  };
  return { request };
}
