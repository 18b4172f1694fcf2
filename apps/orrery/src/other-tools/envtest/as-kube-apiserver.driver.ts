import { appendFileSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { defaultKubernetesVersion, featureGateWarnings } from '@orrery/api/basics';
import { CertificateAuthority } from '@orrery/certificates';
import { endWithParent, UsageError } from '@orrery/cluster/basics';
import { textOf } from '@orrery/cluster/user-files';
import type { KeyPair } from '@orrery/service';
import type { Call } from '../../command-line/command.ts';
import { type Cluster, newTemporaryCluster } from '../../data-directory/known-clusters.driver.ts';
import { removeAtExit } from '../../data-directory/owner.driver.ts';
import { lifetimeWith, updateRecord } from '../../data-directory/record-file.driver.ts';
import { type RunChoice, readRunChoice, writeRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { freeApiPort } from '../../host/api-port.driver.ts';
import { ignoreInGit } from '../../host/git-ignore.driver.ts';
import { runServer } from '../../launcher/run-server.driver.ts';
import { borrowStorage } from './borrow-storage.driver.ts';
import type { asKubeApiServerFlags } from './envtest-flags.ts';
import { authorizationConfiguration, envtestOptions, localPodOptions } from './envtest-options.ts';
import { type Credentials, envtestPlans } from './envtest-plans.ts';
import { envtestRelease } from './envtest-release.ts';
import { apiServerChoice, type Components, checkMappings, chosenComponents, environmentChoice } from './presets.ts';
import { noteStart } from './run-suite.driver.ts';
import { type ApiServerFlags, apiServerFlags, UpstreamFlags } from './upstream-flags.ts';

/** Runs the API server and the components of its preset in this process, from the flags of upstream's API server. */
export async function asKubeApiServer({
  values,
  operands,
  terminal,
}: Call<typeof asKubeApiServerFlags>): Promise<void> {
  const flags = new UpstreamFlags(operands, apiServerFlags);
  for (const name of flags.unknown()) terminal.warn(`--${name} is ignored`);
  const components = chosenComponents(values, environmentChoice(process.env), apiServerChoice(flags));
  const options = {
    ...envtestOptions(flags, components),
    ...envtestRelease(values, process.env, flags),
    runStrict: values['run-strict'],
  };
  for (const warning of featureGateWarnings(options)) terminal.warn(warning);
  const run = storedRunChoice(values['mappings-from']);
  checkMappings(run, components);
  const podPort = run.mappings.length > 0 ? await freeApiPort(undefined) : undefined;
  const credentials = await readCredentials(flags);
  const cluster = newTemporaryCluster();
  const { root } = cluster;
  await updateRecord(root, lifetimeWith(root, { ephemeral: true }));
  removeAtExit(root);
  await writeRunChoice(root, run);
  // The log goes with the folder, so a crash is told here as well.
  process.on('uncaughtExceptionMonitor', (error) => terminal.note(error.stack ?? error.message));
  endWithParent();
  terminal.note(`orrery logs --data ${root} shows the logs of this cluster`);
  linkAuditLog(cluster, flags.text('audit-log-path'));
  const authorizationConfig = authorizationFile(root, flags, components);
  noteStart(options.kubernetesVersion ?? defaultKubernetesVersion);
  const localEtcd = await borrowStorage(flags, cluster.logFile('storage-1'));
  await runServer(
    root,
    { ...options, ...localPodOptions(flags, podPort), authorizationConfig },
    {},
    undefined,
    (plans) => {
      if (credentials.serving) trustInKubeconfig(cluster, credentials.serving);
      return envtestPlans(plans, flags, credentials, podPort, localEtcd);
    },
  );
}

function storedRunChoice(directory: string | undefined): RunChoice {
  if (directory === undefined) return { mappings: [] };
  const choice = readRunChoice(directory);
  if (choice.mappings.length > 0) return choice;
  throw new UsageError(`the image mappings in ${directory} are gone; run orrery envtest again`);
}

async function readCredentials(flags: ApiServerFlags): Promise<Credentials> {
  return {
    serving: await servingPair(flags),
    clientAuthority: flags.all('client-ca-file').map(textOf).at(-1),
    signingKey: flags.all('service-account-signing-key-file').map(textOf).at(-1),
    verificationKeys: flags.all('service-account-key-file').map(textOf),
  };
}

/** As upstream: the named files, else those in `--cert-dir`, which are made where they are missing. */
async function servingPair(flags: ApiServerFlags): Promise<KeyPair | undefined> {
  const [certificate, key] = [flags.text('tls-cert-file'), flags.text('tls-private-key-file')];
  if (certificate && key) return { certificate: textOf(certificate), key: textOf(key) };
  if (certificate || key) throw new UsageError('--tls-cert-file and --tls-private-key-file need each other');
  const folder = flags.text('cert-dir');
  if (folder === undefined) return undefined;
  const files = { certificate: join(folder, 'apiserver.crt'), key: join(folder, 'apiserver.key') };
  if (!Object.values(files).some((file) => existsSync(file))) {
    const authority = await CertificateAuthority.create('envtest');
    const made = await authority.issue({ commonName: 'kube-apiserver', names: ['localhost', '127.0.0.1'] });
    mkdirSync(folder, { recursive: true });
    ignoreInGit(folder, ['/apiserver.key', '/apiserver.crt']);
    writeFileSync(files.key, made.key, { mode: 0o600 });
    writeFileSync(files.certificate, `${made.certificate}\n${authority.keyPair.certificate}`);
  }
  return { certificate: textOf(files.certificate), key: textOf(files.key) };
}

function authorizationFile(root: string, flags: ApiServerFlags, components: Components): string {
  const given = flags.text('authorization-config');
  if (given !== undefined) return given;
  const file = join(root, 'authorization.json');
  writeFileSync(file, JSON.stringify(authorizationConfiguration(flags, components)));
  return file;
}

/** The API server writes only into its own folder; a link leads from there to the file that was asked for. */
function linkAuditLog(cluster: Cluster, path: string | undefined): void {
  if (path === undefined) return;
  if (path === '-') throw new UsageError('--audit-log-path must name a file');
  const link = join(cluster.service('apiserver-1'), 'audit.log');
  for (const file of [path, link]) mkdirSync(dirname(file), { recursive: true });
  appendFileSync(path, '', { mode: 0o600 });
  symlinkSync(resolve(path), link);
}

/** Lets a person look into a running suite with kubectl. envtest keeps its authority to itself, so the certificate itself is trusted. */
function trustInKubeconfig({ kubeconfig }: Cluster, { certificate }: KeyPair): void {
  const trusted = Buffer.from(certificate).toString('base64');
  writeFileSync(kubeconfig, readFileSync(kubeconfig, 'utf8').replace(/(?<=certificate-authority-data: ).*/, trusted));
}
