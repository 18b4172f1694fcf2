import { signal } from '@preact/signals';
import type { SessionState } from '../../src/http/dashboard-site.driver.ts';
import { post } from './call.ts';

/** `undefined` until the server has responded. */
export const session = signal<SessionState | undefined>(undefined);

/** From the address; kept until the server has accepted or rejected it. */
let token: string | undefined;

/** Signs in with the address's token or a bearer token, or else looks whether the cookie is valid. Rejects with `CallError`. */
export async function signIn(bearerToken?: string): Promise<SessionState> {
  const given = /^#token=(.+)$/.exec(location.hash)?.[1];
  if (given !== undefined) history.replaceState(null, '', location.pathname + location.search);
  token = given ?? token;
  const state = await post<SessionState>('session', { token, bearerToken });
  if (state.problem?.reason !== 'unavailable') token = undefined;
  session.value = state;
  return state;
}

export async function signOut(): Promise<void> {
  await post('sign-out', {});
  location.reload();
}
