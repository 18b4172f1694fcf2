import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { lowestHostPort } from './host-ports.ts';
import { ActionError, append, input, isOn, kind, kindFolder, orrery, run, step, warn } from './runner.ts';

interface Check {
  readonly name: string;
  readonly neededFor: string;
  readonly fix?: string;
}

const usesDocker = input('driver') === 'docker';

step(main);

function main(): void {
  if (input('version')) warn('version is ignored: the cluster is not created by kind');
  if (input('kubectl_version')) warn("kubectl_version is ignored: the runner's kubectl is used");
  if (isOn('cloud_provider')) warn('cloud_provider is ignored: only pods reach the addresses of load balancers');
  if (isOn('setup')) {
    if (!usesDocker) setUpHost();
    allowMappedPorts();
  }
  const flags = ['host-paths', 'driver', 'driver-image'].flatMap((name) =>
    input(name) ? `--${name}=${input(name)}` : [],
  );
  orrery('kind', kindFolder, '--containers=runc', ...flags);
  append('GITHUB_PATH', kindFolder);
  if (isOn('install_only')) return;
  const before = dataFolders();
  createCluster();
  if (isOn('registry')) startRegistry(dataFolders().find((data) => !before.includes(data)) ?? '');
}

/** After a failure, the probe shows whether the runner is the cause. */
function createCluster(): void {
  try {
    kind('create', { config: 'config', image: 'node_image', wait: 'wait', verbosity: 'verbosity' });
  } catch (error) {
    // Any name selects the file system of named clusters.
    if (!usesDocker) spawnSync(input('orrery'), ['doctor', '--probe', '--name=probe'], { stdio: 'inherit' });
    throw error;
  }
}

/** A cluster also runs without delegated cgroups, and then says so. */
function setUpHost(): void {
  process.env.XDG_RUNTIME_DIR ??= `/run/user/${process.getuid?.()}`;
  append('GITHUB_ENV', `XDG_RUNTIME_DIR=${process.env.XDG_RUNTIME_DIR}`);
  const { checks, rootless }: Record<'checks' | 'rootless', Check[]> = JSON.parse(orrery('doctor', '--json'));
  const needed = [...checks.filter(({ neededFor }) => neededFor !== 'nats'), ...rootless];
  const commands = needed.flatMap(({ fix = '' }) => (/^(sudo|printf) /.test(fix) ? fix : []));
  if (commands.some((command) => command.includes('apt-get'))) run('sudo', 'apt-get', 'update');
  for (const command of commands) run('sh', '-xc', command.replace('apt-get install', 'apt-get install -y'));
}

/** kind opens its ports through Docker's daemon, which is root. A config that is missing is reported by `kind create`. */
function allowMappedPorts(): void {
  if (process.getuid?.() === 0 || !existsSync(input('config'))) return;
  const port = lowestHostPort(readFileSync(input('config'), 'utf8'));
  if (port < Number(readFileSync('/proc/sys/net/ipv4/ip_unprivileged_port_start', 'utf8')))
    run('sudo', 'sysctl', '-w', `net.ipv4.ip_unprivileged_port_start=${port}`);
}

function dataFolders(): string[] {
  return JSON.parse(orrery('list', '--json')).map(({ data }: { data: string }) => data);
}

function startRegistry(data: string): void {
  const [name, port] = [input('registry_name'), input('registry_port')];
  const host = `${name}:${port}`;
  if (!/^\w[\w.-]*:\d+$/.test(host)) throw new ActionError(`${host} is not a host name and a port`);
  const settings = [
    `--env=REGISTRY_HTTP_ADDR=:${port}`,
    `--env=REGISTRY_STORAGE_DELETE_ENABLED=${isOn('registry_enable_delete')}`,
  ];
  run(
    'docker',
    'run',
    '--detach',
    `--name=${name}`,
    `--publish=127.0.0.1:${port}:${port}`,
    ...settings,
    input('registry_image'),
  );
  run('sudo', 'sh', '-c', 'echo "127.0.0.1 $0" >> /etc/hosts', name);
  writeFileSync(
    join(data, 'container-runtime.json'),
    JSON.stringify({ registries: { mirrors: { [host]: [`http://localhost:${port}`] } } }),
  );
  reloadRuntimeOptions(data);
  const hosting = ['configmap', 'local-registry-hosting', `--from-literal=localRegistryHosting.v1=host: "${host}"`];
  run('kubectl', `--kubeconfig=${join(data, 'kubeconfig')}`, '--namespace=kube-public', 'create', ...hosting);
  append('GITHUB_OUTPUT', `LOCAL_REGISTRY=${host}`);
}

function reloadRuntimeOptions(data: string): void {
  // Only a start sends the file into the container. By its name, the cluster keeps its port.
  if (usesDocker) {
    for (const verb of ['down', 'up']) orrery(verb, basename(data));
    return;
  }
  const units: { service: string; instance: string }[] = JSON.parse(orrery('status', '--json', '--data', data));
  for (const { instance } of units.filter(({ service }) => service === 'container-runtime'))
    for (const verb of ['stop', 'start']) orrery(verb, instance, '--data', data);
}
