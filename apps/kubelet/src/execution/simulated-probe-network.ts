import type { CriEndpoint } from '@orrery/cri';
import type { HttpProbe, ProbeNetwork, TcpProbe } from '../probes/probe-network.ts';

/** A command that every simulated container knows: succeeds while the pod at an IP answers. Given a path, it prints the HTTP status and body. */
const answersCommand = 'simulated-probe';

/** Probes of simulated pods whose runtime is another process: there is no network to reach them by, so the runtime is asked instead. */
export class SimulatedProbeNetwork implements ProbeNetwork {
  private connection: ReturnType<CriEndpoint['connect']> | undefined;

  constructor(private readonly endpoint: CriEndpoint) {}

  async http(probe: HttpProbe): Promise<{ status: number; body: string }> {
    const [status, ...lines] = (await this.ask(probe, probe.path || '/')).split('\n');
    // A runtime of an earlier version prints no body, or nothing.
    return { status: Number(status) || 200, body: lines.join('\n') };
  }

  async tcp(probe: TcpProbe): Promise<void> {
    await this.ask(probe, '');
  }

  private async ask({ target, host, port, timeoutMs }: TcpProbe, path: string): Promise<string> {
    const ip = (/^(localhost|127\.[\d.]+|::1)$/.test(host) && target.hostNetworkIp) || host;
    this.connection ??= this.endpoint.connect();
    const cri = await this.connection;
    const timeout = BigInt(Math.ceil(timeoutMs / 1000));
    const { exitCode, stdout } = await cri.execSync({
      containerId: target.containerId,
      cmd: [answersCommand, `${port}`, path, ip],
      timeout,
    });
    if (exitCode !== 0) throw new Error(`dial tcp ${host}:${port}: connect: connection refused`);
    return new TextDecoder().decode(stdout);
  }
}
