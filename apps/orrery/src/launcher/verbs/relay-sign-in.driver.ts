import { readFile } from 'node:fs/promises';
import { type Bus, NoResponderError, type Subjects } from '@orrery/bus';
import { readKubeconfig } from '@orrery/client';
import { dashboardv1, encodeMessage } from '@orrery/proto';

export type SignIn = Partial<dashboardv1.SignInRequest>;

/** The launcher's response to `/dashboard/USER`: a one-time address. `user` is a `SignIn` as JSON, or empty for the user of `kubeconfig`. */
export async function relaySignIn(
  { bus, subjects }: { readonly bus: Bus; readonly subjects: Subjects },
  kubeconfig: string,
  user: string,
  instance = 'dashboard-1',
): Promise<dashboardv1.SignInResponse> {
  const credentials: SignIn = user === '' ? readKubeconfig(await readFile(kubeconfig)) : JSON.parse(user);
  const request = encodeMessage(dashboardv1.SignInRequest, dashboardv1.SignInRequest.fromPartial(credentials));
  try {
    return dashboardv1.SignInResponse.decode(await bus.request(subjects.dashboard(), request));
  } catch (cause) {
    if (!(cause instanceof NoResponderError)) throw cause;
    const remedy = `run orrery start ${instance}, or restart the cluster without "--without dashboard"`;
    throw new Error(`the dashboard is not running: ${remedy}`, { cause });
  }
}
