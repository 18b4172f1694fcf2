import type { Duplex } from 'node:stream';
import type { Fault } from '@orrery/proto/chaos';
import { findProgram, onLoopback, systemProcesses } from '@orrery/runtime';
import { OrderRefusedError, type Revert } from '@orrery/service';
import { injectIntoNetwork } from '../pod-faults/fault-processes.driver.ts';
import { namespaceTool, toolDirectories } from './namespace-tools.driver.ts';
import { Namespaces } from './namespaces.driver.ts';
import { agentIdleMax, type Router } from './router.driver.ts';
import { SocketAgent } from './socket-agent.driver.ts';
import { podLink, relayedSource } from './topology.ts';

interface PodIdentity {
  readonly ip: string;
  readonly hostname: string;
  /** The router's end of its veth pair. */
  readonly link: string;
}

/** The namespaces of one local pod. */
export class NamespacePod {
  private readonly agent: SocketAgent;
  private readonly faults = new Set<Promise<Revert>>();
  private removed: Promise<void> | undefined;

  private constructor(
    private readonly router: Router,
    private readonly identity: PodIdentity,
    readonly namespaces: Namespaces,
  ) {
    this.agent = new SocketAgent(namespaces, agentIdleMax);
  }

  static async create(router: Router, identity: PodIdentity): Promise<NamespacePod> {
    const namespaces = await Namespaces.create(router.namespaces, async (created, pid) => {
      const { inRouter, inPeer } = podLink(identity.link, pid, identity.ip);
      await router.namespaces.ip(inRouter);
      await Promise.all([
        created.ip(inPeer),
        created.run([namespaceTool('hostname'), '--', identity.hostname]),
        // As containerd sets it.
        created.sysctl('ip_unprivileged_port_start', 0),
      ]);
    });
    return new NamespacePod(router, identity, namespaces);
  }

  connect(port: number, to: 'podIp' | 'loopback', signal?: AbortSignal): Promise<Duplex> {
    if (to === 'podIp') return this.router.agent.connect({ host: this.identity.ip, port }, signal);
    return onLoopback((host) => this.agent.connect({ host, port }, signal));
  }

  async injectFault(fault: Fault): Promise<Revert> {
    const tool = fault.kind === 'delay' ? 'tc' : 'iptables';
    const directories = toolDirectories();
    if (!findProgram(tool, directories))
      throw new OrderRefusedError(`${fault.kind} needs ${tool}, which is not on PATH`);
    const sourceIps = fault.sourceIps.flatMap((ip) => [ip, relayedSource(ip)]);
    // Only root may open the default lock file of iptables-legacy.
    const env = ['/usr/bin/env', `PATH=${directories.join(':')}`, 'XTABLES_LOCKFILE=/proc/self/ns/net'];
    const enter = [...this.namespaces.enter, ...env];
    const injection = injectIntoNetwork(systemProcesses, { ...fault, sourceIps }, enter, [this.identity.ip]);
    this.faults.add(injection);
    injection.catch(() => this.faults.delete(injection));
    const revert = await injection;
    return async () => {
      await revert();
      this.faults.delete(injection);
    };
  }

  /** Twice is fine. */
  remove(): Promise<void> {
    this.removed ??= this.tearDown();
    return this.removed;
  }

  private async tearDown(): Promise<void> {
    const { ip, link } = this.identity;
    this.router.relay.disconnect(ip);
    // The kernel would delete the link only once the last socket in the namespace has timed out.
    await Promise.allSettled([this.agent.stop(), this.router.namespaces.ip([`link delete ${link}`])]);
    this.namespaces.close();
    await Promise.allSettled([...this.faults].map(async (injection) => (await injection)()));
  }
}
