import type { Bus, Subjects } from '@orrery/bus';
import { BusApiTransport, type ClusterAccess, HttpsTransport, RestApiClient } from '@orrery/client';
import type { Timers } from '@orrery/runtime';
import type { UserApi } from '../endpoint/index.ts';

const userAgent = 'orrery-dashboard';
/** The page tries again by itself, and shows meanwhile what is wrong. */
const clientOptions = { fieldManager: userAgent, attemptsMax: 2, exactIntegers: true };
const busTimeoutMs = 10_000;

export function httpsUserApi(credentials: ClusterAccess, timers: Timers): UserApi {
  const access = { ...credentials, userAgent };
  const raw = new HttpsTransport(access);
  return { client: new RestApiClient(raw, timers, clientOptions), raw, access, close: () => raw.close() };
}

/** For a test cluster, whose own connection may act as any user. */
export function busUserApi(bus: Bus, subjects: Subjects, user: string, timers: Timers): UserApi {
  const raw = new BusApiTransport(bus, subjects.api(user), timers, busTimeoutMs, userAgent);
  return { client: new RestApiClient(raw, timers, clientOptions), raw, access: undefined, close: () => undefined };
}
