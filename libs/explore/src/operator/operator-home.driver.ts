import { mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { familyVariable } from '@orrery/runtime';
import { freePort, type TestCluster } from '@orrery/testing';
import type { Scenario } from '../scenario/scenario.ts';
import { withClusterDns } from './cluster-dns.driver.ts';
import { isToolchainVariable, toolchainEnv } from './toolchain-env.ts';

export interface Launch {
  readonly command: readonly string[];
  /** Executes the command, for an operator on the host. */
  readonly wrapper?: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly directory: string;
}

/** A port for each `{port}` of the scenario, kept for all trials of this process. */
const ports: number[] = [];

/** Fills `directory` with the operator's kubeconfig and webhook certificate. It is also its home, so that no fallback finds the user's own cluster. */
export async function prepareLaunch(scenario: Scenario, cluster: TestCluster, directory: string): Promise<Launch> {
  const kubeconfig = join(directory, '.kube/config');
  const certDir = join(directory, 'k8s-webhook-server/serving-certs');
  const { certificate, key } = cluster.certificates.apiserver;
  const files = {
    [kubeconfig]: await kubeconfigOf(scenario, cluster),
    [join(certDir, 'tls.crt')]: certificate,
    [join(certDir, 'tls.key')]: key,
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeFileSync(path, text, { mode: 0o600 });
  }
  const portCount = [...scenario.command, ...Object.values(scenario.env)].join().split('{port}').length - 1;
  while (ports.length < portCount) ports.push(await freePort());
  const unused = [...ports];
  const expand = (text: string) =>
    text.replace(/\{(port|kubeconfig|certDir)\}/g, (_, name: 'port' | 'kubeconfig' | 'certDir') =>
      name === 'port' ? String(unused.shift()) : { kubeconfig, certDir }[name],
    );
  const env = {
    ...hostEnv(scenario),
    ...Object.fromEntries(['HOME', 'USERPROFILE', 'TMPDIR', 'TMP'].map((name) => [name, directory])),
    ...Object.fromEntries(Object.entries(scenario.env).map(([name, value]) => [name, expand(value)])),
    KUBECONFIG: kubeconfig,
    [familyVariable]: directory,
  };
  const wrapper = scenario.containers ? withClusterDns(scenario.serviceAccount.namespace, directory) : [];
  return { command: scenario.command.map(expand), wrapper, env, directory };
}

/** The user's variables that the operator gets. The others may be credentials, with which a trial would reach real systems. */
export function hostEnv({ inheritedVariables = [] }: Pick<Scenario, 'inheritedVariables'>): NodeJS.ProcessEnv {
  const inherited = Object.entries(process.env).filter(
    ([name]) => isToolchainVariable(name) || inheritedVariables.includes(name),
  );
  return { ...toolchainEnv(process.platform, homedir(), process.env), ...Object.fromEntries(inherited) };
}

async function kubeconfigOf({ serviceAccount: { namespace, name } }: Scenario, cluster: TestCluster): Promise<string> {
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: { expirationSeconds: 86_400 } };
  const { body } = await cluster.raw.post(`/api/v1/namespaces/${namespace}/serviceaccounts/${name}/token`, request);
  const ca = Buffer.from(cluster.certificates.authority.certificate).toString('base64');
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': name,
    clusters: [{ name, cluster: { server: `https://127.0.0.1:${cluster.apiPort}`, 'certificate-authority-data': ca } }],
    users: [{ name, user: { token: body.status.token } }],
    contexts: [{ name, context: { cluster: name, user: name, namespace } }],
  });
}
