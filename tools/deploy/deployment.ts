/**
 * Writes a folder from which a cluster is deployed: its secrets, a Kustomize overlay for each component, a Helm chart, a Compose file and a kubeconfig.
 * A second run keeps the secrets. Needs what `npm run build` makes.
 */
import { randomBytes } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { apiServerNames, ensureClusterCertificates, kubeconfig } from '@orrery/cluster';
import { FileDisk, invariant } from '@orrery/runtime';
import { chartFiles, chartValues } from './chart.ts';
import { choicesOf, defaultFlags, type Flags, parseCommand, usage } from './choices.ts';
import { brokerHostsOf, type Choices, replicasOf } from './components.ts';
import { composeFile } from './compose.ts';
import { apiServiceIp, chaosFiles, partsOf, type Secrets } from './configuration.ts';
import { baseFiles, overlayFiles } from './kustomizations.ts';
import { writeFiles } from './write-files.ts';
import { yamlOf } from './yaml-of.ts';

/** What a folder keeps for the next run, beside its certificates. */
interface State {
  readonly flags: Flags;
  readonly passwordKey: string;
}

try {
  const { folder, flags } = parseCommand(process.argv.slice(2));
  const { choices, passwordKey } = claimFolder(folder, flags);
  writeDeployment(folder, choices, { passwordKey, ...(await certificatesIn(folder, choices)) });
  process.stdout.write(`written to ${folder}; docs/guides/deploy.md says how to run it on Kubernetes or Docker\n`);
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n${usage}\n`);
  process.exit(2);
}

function claimFolder(folder: string, given: Partial<Flags>): { choices: Choices; passwordKey: string } {
  const file = join(folder, 'deployment.json');
  const last = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as State) : undefined;
  if (!last && existsSync(folder) && readdirSync(folder).length > 0)
    throw new Error(`${folder} is not empty and holds no deployment`);
  const flags = { ...defaultFlags, ...last?.flags, ...given };
  const choices = choicesOf(flags);
  if (last && last.flags.topology !== flags.topology)
    throw new Error(
      `${folder} has the topology ${last.flags.topology}, and storage keeps its members: take a new folder`,
    );
  const lastContainers = last && (last.flags.containers ?? defaultFlags.containers);
  if (lastContainers && lastContainers !== flags.containers)
    throw new Error(
      `${folder} has --containers ${lastContainers}, and a cluster keeps its addresses: take a new folder`,
    );
  const passwordKey = last?.passwordKey ?? randomBytes(32).toString('hex');
  mkdirSync(folder, { recursive: true });
  chmodSync(folder, 0o700);
  writeFileSync(file, JSON.stringify({ flags, passwordKey } satisfies State), { mode: 0o600 });
  return { choices, passwordKey };
}

async function certificatesIn(folder: string, choices: Choices): Promise<Omit<Secrets, 'passwordKey'>> {
  const host = choices.server.hostname.replace(/^\[|\]$/g, '');
  const isReal = choices.containers === 'runc';
  const names = ['apiserver', `apiserver.${choices.namespace}.svc`, host, ...(isReal ? [apiServiceIp] : [])];
  const certificates = await ensureClusterCertificates(new FileDisk(folder), {
    apiserver: [...new Set([...apiServerNames(), ...names])],
    hasMetricsServer: isReal,
    nodes: Object.fromEntries(replicasOf('node', choices).map((node) => [node, []])),
    broker: [...brokerHostsOf(choices), '127.0.0.1'],
  });
  invariant(certificates.broker, 'a broker with a name has certificates');
  return { certificates, broker: certificates.broker };
}

function writeDeployment(folder: string, choices: Choices, secrets: Secrets): void {
  const { authority, admin } = secrets.certificates;
  const parts = partsOf(choices, secrets);
  // A copy, so that the folder works without the checkout.
  writeFiles(join(folder, 'bases'), baseFiles());
  writeFiles(join(folder, 'chart'), chartFiles());
  writeFiles(folder, {
    '.gitignore': '*\n',
    ...overlayFiles(parts, choices),
    ...chaosFiles(resolve(folder), choices, secrets),
    'values.yaml': yamlOf(chartValues(parts, choices)),
    'compose.yaml': yamlOf(composeFile(parts, choices)),
  });
  const access = {
    cluster: 'orrery-deployed',
    server: choices.server.origin,
    certificateAuthority: authority.certificate,
  };
  writeFileSync(join(folder, 'kubeconfig'), kubeconfig({ ...access, user: 'kubernetes-admin', ...admin }), {
    mode: 0o600,
  });
}
