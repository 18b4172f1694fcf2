import { spawn } from 'node:child_process';
import { basename } from 'node:path';
import { UsageError } from '@orrery/cluster/basics';
import { createLogger, errorMessage } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import type { Call } from '../../command-line/command.ts';
import { wholeNumber } from '../../command-line/option-values.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import type { SignIn } from '../../launcher/verbs/relay-sign-in.driver.ts';
import type { dashboardFlags } from './dashboard-command.ts';

type DashboardCall = Call<typeof dashboardFlags>;

const launcherTimeoutMs = 15_000;

export async function openDashboard(call: DashboardCall): Promise<void> {
  const { values, operands } = call;
  if (operands[0] !== undefined) return openFile(operands[0], call);
  if (values.port !== undefined)
    throw new UsageError("--port is for a recording; a cluster's is set by orrery up --dashboard-port");
  const { user, namespace } = values.kubeconfig === undefined ? {} : await contextOf(values.kubeconfig);
  const answer = await askAdmin(chosenCluster(values).adminSocket, ['dashboard', user], launcherTimeoutMs);
  const address = new URL(answer.url);
  if (namespace) address.searchParams.set('namespace', namespace);
  const url = address.href;
  if (call.deployment?.platform.name !== 'Kubernetes') return show(url, call, 'This address signs in one browser.');
  await showUntilStopped(url, call);
}

async function openFile(file: string, call: DashboardCall): Promise<void> {
  const { kubeconfig, name, data, port = '0' } = call.values;
  if ((kubeconfig ?? name ?? data) !== undefined)
    throw new UsageError('a recording has no cluster and no users: leave out --kubeconfig, --name and --data');
  const wantedPort = wholeNumber('port', port, 0, 65_535);
  const { openRecording } = await import('@orrery/history');
  const { serveRecording } = await import('@orrery/dashboard');
  const history = await openRecording(file);
  const server = await serveRecording(basename(file), history, createLogger({ level: 'error' }), wantedPort).catch(
    (cause) => Promise.reject(new UsageError(`cannot listen on port ${port}: ${errorMessage(cause)}`)),
  );
  await showUntilStopped(await server.signInUrl(undefined), call);
  await server.close();
}

/** For an address that works only while this command runs. */
async function showUntilStopped(url: string, call: DashboardCall): Promise<void> {
  const stopped = new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
  show(url, call, 'This address signs in one browser. Press Ctrl-C to stop.');
  await stopped;
}

/** A credential plugin runs here, as the caller, and never in the cluster's process. */
async function contextOf(kubeconfig: string): Promise<{ user: SignIn; namespace: string | undefined }> {
  const config = (await import('@orrery/client')).loadKubeconfig([kubeconfig]);
  const access = config.access();
  const { clientCertificate, clientKey, bearerToken } = (await access.credentialSource?.current(access)) ?? access;
  if (!clientCertificate && !bearerToken)
    throw new UsageError(`the user in ${kubeconfig} has neither a client certificate nor a token`);
  const { user: impersonateUser, groups = [] } = access.impersonate ?? {};
  const user = { clientCertificate, clientKey, bearerToken, impersonateUser, impersonateGroups: [...groups] };
  return { user, namespace: config.namespace() };
}

function show(url: string, { values, terminal }: DashboardCall, remark: string): void {
  terminal.result({ url }, url);
  terminal.note(remark);
  const opener = values['no-open'] || values.json ? undefined : browserOpener();
  if (opener === undefined) return;
  const [binary = '', ...args] = opener;
  spawn(binary, [...args, url], { stdio: 'ignore', detached: true })
    .on('error', (error) => terminal.warn(`cannot open a browser: ${error.message}`))
    .unref();
}

function browserOpener(): string[] | undefined {
  const { BROWSER, DISPLAY, WAYLAND_DISPLAY, SSH_CONNECTION } = process.env;
  if (BROWSER) return [BROWSER];
  if (SSH_CONNECTION && !DISPLAY) return undefined;
  if (process.platform === 'darwin') return ['open'];
  if (process.platform === 'win32') return ['rundll32', 'url.dll,FileProtocolHandler'];
  return DISPLAY || WAYLAND_DISPLAY ? ['xdg-open'] : undefined;
}
