import { readFile } from 'node:fs/promises';
import { NoResponderError } from '@orrery/bus';
import { readKubeconfig } from '@orrery/client';
import type { ClusterLauncher } from '@orrery/cluster';
import { dashboardv1, encodeMessage } from '@orrery/proto';

export interface SignIn extends Partial<dashboardv1.SignInRequest> {}

/** The launcher's response to `/dashboard/USER`: a one-time address. Without `user`, it is for that of `kubeconfig`. */
export async function relaySignIn(
  { bus, subjects, allPlans }: Pick<ClusterLauncher, 'bus' | 'subjects' | 'allPlans'>,
  kubeconfig: string,
  user: SignIn | undefined,
): Promise<{ url: string }> {
  const credentials: SignIn = user ?? readKubeconfig(await readFile(kubeconfig));
  const request = encodeMessage(dashboardv1.SignInRequest, dashboardv1.SignInRequest.fromPartial(credentials));
  try {
    return dashboardv1.SignInResponse.decode(await bus.request(subjects.dashboard(), request));
  } catch (cause) {
    if (!(cause instanceof NoResponderError)) throw cause;
    const instance = allPlans.find(({ service }) => service === 'dashboard')?.unit ?? 'dashboard-1';
    const remedy = `run orrery start ${instance}, or restart the cluster without "--without dashboard"`;
    throw new Error(`the dashboard is not running: ${remedy}`, { cause });
  }
}
