import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { CriError, savedIpsAnnotation } from '@orrery/cri';
import { FlushMonitor } from '@orrery/packet-filter';
import {
  decodeText,
  errorMessage,
  type Host,
  inNetwork,
  type Milliseconds,
  NodeRoot,
  type NodeRootSettings,
  type Processes,
  tryParseJson,
  withDeadline,
} from '@orrery/runtime';
import type { SandboxRecord } from '../cri-service/records.ts';
import { exists } from '../files/exists.driver.ts';
import { bandwidthOf } from './bandwidth.ts';
import { chooseVersion, type VersionChoice } from './choose-version.ts';
import { HostPortKeeper } from './host-port-keeper.ts';

interface PluginConfig {
  readonly type: string;
  readonly ipam?: { readonly type?: string };
  readonly capabilities?: Readonly<Record<string, boolean>>;
}

interface NetworkConfigList extends VersionChoice {
  readonly cniVersions?: readonly string[];
  readonly name: string;
  readonly plugins: readonly PluginConfig[];
}

interface CniResult {
  readonly ips?: readonly { readonly address: string }[];
}

/** What was done for a sandbox, kept until it is undone. */
interface Attachment {
  readonly list: NetworkConfigList;
  readonly result: CniResult;
}

interface CniOptions {
  readonly binFolders: readonly string[];
  readonly configFolder: string;
  readonly root?: NodeRootSettings;
  readonly abandonAfterMs?: Milliseconds;
  /** Where attachments are remembered. */
  readonly stateFolder: string;
  /** File of the node's network namespace, where plugins run. Default: that of this process. */
  readonly nodeNetwork: string | undefined;
}

const systemPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const protocolNames = ['tcp', 'udp', 'sctp'];

/** Attaches sandboxes to the pod network with the standard's plugins: the first configuration of the folder counts. */
export class Cni {
  private readonly root: NodeRoot | undefined;
  private readonly binFolders: readonly string[];
  private readonly configFolders: readonly string[];
  /** What plugins have reported, by their path. */
  private readonly versions = new Map<string, readonly string[]>();
  private readonly hostPorts: HostPortKeeper;

  constructor(
    private readonly options: CniOptions,
    private readonly processes: Processes,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'real' | 'logger' | 'death'>,
  ) {
    const { root, binFolders, configFolder } = options;
    this.root = root && new NodeRoot(root);
    this.binFolders = [...(root ? [join(root.folder, 'opt/cni/bin')] : []), ...binFolders];
    this.configFolders = [configFolder, ...(root ? [join(root.folder, 'etc/cni/net.d')] : [])];
    const listing = ['--wait', '5', '-t', 'nat', '-S', 'CNI-HOSTPORT-DNAT'];
    const onNode = ['env', `PATH=${systemPath}`, ...inNetwork(options.nodeNetwork)];
    this.hostPorts = new HostPortKeeper(
      async (program) => (await this.onNode([program, ...listing])).stdout,
      (onSuspicion) => new FlushMonitor(processes, onNode, host, onSuspicion),
      host,
    );
  }

  /** For a live sandbox that an earlier process has attached. */
  async resume(sandbox: SandboxRecord, netnsPath: string): Promise<void> {
    const text = await readFile(this.pathOf(sandbox), 'utf8').catch(() => undefined);
    if (text !== undefined) this.keepHostPorts(JSON.parse(text) as Attachment, sandbox, netnsPath);
  }

  stop(): Promise<void> {
    return this.hostPorts.stop();
  }

  async problem(): Promise<string | undefined> {
    return (await this.loadConfig()) ? undefined : 'cni plugin not initialized';
  }

  /** Resolves with the sandbox' addresses, IPv4 first, without their prefix lengths. Undoes what it did before it throws. */
  async attach(sandbox: SandboxRecord, netnsPath: string): Promise<string[]> {
    const saved = sandbox.config.annotations[savedIpsAnnotation]?.split(',').filter((ip) => isIP(ip)) ?? [];
    if (saved.length > 0) {
      try {
        await this.forgetNeighbours(saved);
        return await this.attachWith(saved, sandbox, netnsPath);
      } catch (error) {
        this.host.logger.warn('a restored pod gets new addresses', { sandbox: sandbox.id, saved, error });
      }
    }
    return this.attachWith([], sandbox, netnsPath);
  }

  /** The node would send packets to the MAC address of the pod's last sandbox, for up to a minute. */
  private async forgetNeighbours(ips: readonly string[]): Promise<void> {
    await this.onNode(['ip', '-batch', '-'], ips.map((ip) => `neighbour flush to ${ip}\n`).join(''));
  }

  private onNode(command: readonly string[], input = '') {
    const [program = '', ...args] = [...inNetwork(this.options.nodeNetwork), ...command];
    return this.processes.run(program, args, { input, env: { PATH: systemPath } });
  }

  private keepHostPorts({ list, result }: Attachment, sandbox: SandboxRecord, netnsPath: string): void {
    const plugin = list.plugins.find((one) => one.type === 'portmap' && hasWork(one, sandbox));
    if (!plugin || !result.ips?.length) return;
    const map = () => this.call('ADD', plugin, { list, sandbox, netnsPath, previous: result });
    this.hostPorts.keep(sandbox.id, { ips: result.ips.map(({ address }) => address), map });
  }

  private async attachWith(ips: readonly string[], sandbox: SandboxRecord, netnsPath: string): Promise<string[]> {
    const config = await this.loadConfig();
    if (!config) throw this.failure(sandbox, 'cni plugin not initialized');
    const plugins = config.plugins.filter((one) => hasWork(one, sandbox));
    const choice = await chooseVersion(config, this.binFolders, (one) => this.allSupport(plugins, one));
    const list = { ...config, ...choice };
    try {
      let result: CniResult = {};
      // Before the plugins run: an address that they take just before a crash is given back later.
      await this.remember(sandbox, { list, result });
      for (const plugin of plugins)
        result = JSON.parse(
          await this.call('ADD', plugin, { list, sandbox, netnsPath, previous: result, ips }),
        ) as CniResult;
      await this.remember(sandbox, { list, result });
      this.keepHostPorts({ list, result }, sandbox, netnsPath);
      return (result.ips ?? [])
        .map(({ address }) => address.replace(/\/\d+$/, ''))
        .sort((a, b) => Number(a.includes(':')) - Number(b.includes(':')));
    } catch (error) {
      await this.undo({ list, result: {} }, sandbox, netnsPath).catch(() => {});
      await rm(this.pathOf(sandbox), { force: true });
      throw this.failure(sandbox, errorMessage(error), error);
    }
  }

  /** Twice is fine. `netnsPath` is empty where the namespace is gone already. */
  async detach(sandbox: SandboxRecord, netnsPath: string): Promise<void> {
    await this.hostPorts.forget(sandbox.id);
    await rm(`${this.pathOf(sandbox)}.new`, { force: true });
    const text = await readFile(this.pathOf(sandbox), 'utf8').catch(() => undefined);
    if (text === undefined) return;
    await this.undo(JSON.parse(text) as Attachment, sandbox, netnsPath);
    await rm(this.pathOf(sandbox), { force: true });
  }

  private async remember(sandbox: SandboxRecord, attachment: Attachment): Promise<void> {
    const path = this.pathOf(sandbox);
    await mkdir(this.options.stateFolder, { recursive: true });
    await writeFile(`${path}.new`, JSON.stringify(attachment), { flush: true });
    await rename(`${path}.new`, path);
  }

  private async undo({ list, result }: Attachment, sandbox: SandboxRecord, netnsPath: string): Promise<void> {
    const { abandonAfterMs } = this.options;
    const to = { list, sandbox, netnsPath, previous: result };
    for (const plugin of list.plugins.filter((one) => hasWork(one, sandbox)).reverse()) {
      if (abandonAfterMs === undefined) await this.call('DEL', plugin, to);
      else
        await withDeadline(this.host.timers, abandonAfterMs, (signal) => this.call('DEL', plugin, to, signal)).catch(
          (error: unknown) =>
            this.host.logger.warn('a network plugin did not release a pod', { sandbox: sandbox.id, error }),
        );
    }
  }

  private async call(
    command: 'ADD' | 'DEL',
    plugin: PluginConfig,
    to: {
      list: NetworkConfigList;
      sandbox: SandboxRecord;
      netnsPath: string;
      previous?: CniResult;
      /** The addresses to ask the IPAM plugin for. */
      ips?: readonly string[];
    },
    signal?: AbortSignal,
  ): Promise<string> {
    const { list, sandbox, netnsPath, previous, ips = [] } = to;
    const input = JSON.stringify({
      ...plugin,
      cniVersion: list.cniVersion,
      name: list.name,
      ...(ips.length > 0 && plugin.ipam?.type === 'host-local' && { args: { cni: { ips } } }),
      ...(previous && Object.keys(previous).length > 0 && { prevResult: previous }),
      ...(plugin.capabilities && {
        runtimeConfig: {
          ...(plugin.capabilities.portMappings && { portMappings: portMappings(sandbox) }),
          ...(plugin.capabilities.bandwidth && { bandwidth: bandwidthOf(sandbox.config.annotations) }),
        },
      }),
    });
    const { name = '', namespace = '', uid = '' } = sandbox.config.metadata ?? {};
    const folders = this.foldersOf(list);
    const [program = '', ...args] = await this.commandOf(await findPlugin(plugin.type, folders));
    const { exitCode, stdout, stderr } = await this.processes.run(program, args, {
      input,
      ...(signal && { signal }),
      env: {
        PATH: systemPath,
        CNI_COMMAND: command,
        CNI_CONTAINERID: sandbox.id,
        CNI_NETNS: netnsPath,
        CNI_IFNAME: 'eth0',
        CNI_PATH: folders.map((folder) => this.seen(folder)).join(':'),
        CNI_ARGS: `IgnoreUnknown=1;K8S_POD_NAMESPACE=${namespace};K8S_POD_NAME=${name};K8S_POD_INFRA_CONTAINER_ID=${sandbox.id};K8S_POD_UID=${uid}`,
      },
    });
    if (exitCode === 0) return stdout;
    throw new CriError(
      'unknown',
      `plugin type="${plugin.type}" failed (${command.toLowerCase()}): ${problemOf(stdout) ?? stderr.trim()}`,
    );
  }

  private async loadConfig(): Promise<NetworkConfigList | undefined> {
    for (const folder of this.configFolders) {
      const names = (await readdir(folder).catch(() => [])).sort();
      for (const name of names) {
        if (!/\.(conflist|conf|json)$/.test(name)) continue;
        const config = parseConfig(decodeText(await readFile(join(folder, name))));
        if (config) return config;
      }
    }
    return undefined;
  }

  /** A plugin that is missing or gives no report rules nothing out: its call will say what is wrong. */
  private async allSupport(plugins: readonly PluginConfig[], choice: VersionChoice): Promise<boolean> {
    for (const name of plugins.flatMap(({ type, ipam }) => (ipam?.type ? [type, ipam.type] : type))) {
      const reported = await findPlugin(name, this.foldersOf(choice))
        .then((path) => this.versionsOf(path))
        .catch(() => undefined);
      if (reported && !reported.includes(choice.cniVersion)) return false;
    }
    return true;
  }

  private async versionsOf(path: string): Promise<readonly string[] | undefined> {
    if (this.versions.has(path)) return this.versions.get(path);
    const [program = '', ...args] = await this.commandOf(path);
    const env = { PATH: systemPath, CNI_COMMAND: 'VERSION' };
    const { stdout } = await this.processes.run(program, args, { input: '{"cniVersion":"1.0.0"}', env });
    const { supportedVersions } = JSON.parse(stdout) as { supportedVersions?: unknown };
    if (Array.isArray(supportedVersions)) this.versions.set(path, supportedVersions);
    return this.versions.get(path);
  }

  private foldersOf({ firstFolder }: VersionChoice): readonly string[] {
    return firstFolder === undefined ? this.binFolders : [...new Set([firstFolder, ...this.binFolders])];
  }

  private async commandOf(plugin: string): Promise<string[]> {
    return [...inNetwork(this.options.nodeNetwork), ...((await this.root?.enter()) ?? []), this.seen(plugin)];
  }

  private seen(path: string): string {
    return this.root?.seenInside(path) ?? path;
  }

  private pathOf(sandbox: SandboxRecord): string {
    return join(this.options.stateFolder, `${sandbox.id}.json`);
  }

  private failure(sandbox: SandboxRecord, why: string, cause?: unknown): CriError {
    return new CriError('unknown', `failed to setup network for sandbox "${sandbox.id}": ${why}`, { cause });
  }
}

async function findPlugin(type: string, folders: readonly string[]): Promise<string> {
  for (const folder of folders) {
    const path = join(folder, type);
    if (await exists(path)) return path;
  }
  throw new CriError('unknown', `failed to find plugin "${type}" in path [${folders.join(' ')}]`);
}

/** Without a host port, `portmap` hands on what it is given; when the pod goes, it would search the packet filter for nothing. */
function hasWork(plugin: PluginConfig, sandbox: SandboxRecord): boolean {
  const { type } = plugin;
  if (type === 'bandwidth')
    return 'ingressRate' in plugin || 'egressRate' in plugin || bandwidthOf(sandbox.config.annotations) !== undefined;
  return type !== 'portmap' || portMappings(sandbox).length > 0;
}

function portMappings(sandbox: SandboxRecord): unknown[] {
  return sandbox.config.portMappings
    .filter(({ hostPort }) => hostPort > 0)
    .map(({ hostPort, containerPort, protocol, hostIp }) => ({
      hostPort,
      containerPort,
      protocol: protocolNames[protocol],
      hostIP: hostIp,
    }));
}

function parseConfig(text: string): NetworkConfigList | undefined {
  try {
    const config = JSON.parse(text) as Partial<NetworkConfigList> & Partial<PluginConfig>;
    const { cniVersion = '0.4.0', name = '' } = config;
    const cniVersions = Array.isArray(config.cniVersions) ? config.cniVersions.map(String) : [];
    if (config.plugins && config.plugins.length > 0) return { cniVersion, cniVersions, name, plugins: config.plugins };
    return config.type === undefined ? undefined : { cniVersion, name, plugins: [config as PluginConfig] };
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function problemOf(stdout: string): string | undefined {
  return Object(tryParseJson(stdout)).msg;
}
