import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { request } from 'node:http';
import { ifAlive, type Milliseconds } from '@orrery/runtime';
import { boundedRequest } from '@orrery/runtime/http';
import { connectingText } from '../state/step-ending.ts';

/** As in `/proc/net/tcp`. */
const [synSent, listening] = ['02', '0A'];
const anyOrLoopback = /^(0+|0100007F):/;
/** controller-runtime's. */
const defaultMetricsPort = 8080;
const scrapeTimeout: Milliseconds = 2000;
const metricsBytesMax = 8 * 1024 * 1024;

/** Finds work of the operator that shows neither as a request nor as CPU use. Finds none where there is no `/proc`. */
export class BlockedWork {
  /** They are tried once, since a TLS server logs each plain request as an error. */
  private readonly portsWithoutMetrics = new Set<number>();

  /** Such as `is connecting to port 2379`. */
  async of(pids: readonly number[]): Promise<string | undefined> {
    for (const pid of pids) {
      const sockets = socketsOf(pid);
      const dial = sockets.find(({ state }) => state === synSent);
      if (dial) return `${connectingText} to port ${portOf(dial.remote)}`;
      const port = metricsPortOf(pid);
      const isOwn = sockets.some(
        ({ state, local }) => state === listening && anyOrLoopback.test(local) && portOf(local) === port,
      );
      if (isOwn && networkOf(pid) === networkOf(process.pid) && (await this.isReconciling(port)))
        return 'is in a reconcile';
    }
    return undefined;
  }

  private async isReconciling(port: number): Promise<boolean> {
    if (this.portsWithoutMetrics.has(port)) return false;
    const signal = AbortSignal.timeout(scrapeTimeout);
    const open = () => request({ host: '127.0.0.1', port, path: '/metrics', agent: false, signal });
    const response = await boundedRequest({ open, bytesMax: metricsBytesMax }).catch(() => undefined);
    if (response?.status !== 200) this.portsWithoutMetrics.add(port);
    return /^controller_runtime_active_workers\S* [1-9]/m.test(response?.text ?? '');
  }
}

function socketsOf(pid: number): { local: string; remote: string; state: string }[] {
  const descriptors = ifAlive(() => readdirSync(`/proc/${pid}/fd`)) ?? [];
  const targets = new Set(descriptors.map((fd) => ifAlive(() => readlinkSync(`/proc/${pid}/fd/${fd}`))));
  return ['tcp', 'tcp6']
    .flatMap((table) => textOf(pid, `net/${table}`).split('\n'))
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => targets.has(`socket:[${columns[9]}]`))
    .map(([, local = '', remote = '', state = '']) => ({ local, remote, state }));
}

function metricsPortOf(pid: number): number {
  const commandLine = textOf(pid, 'cmdline').replaceAll('\0', ' ');
  return Number(/-metrics[\w-]*(?:addr|address|port)[= ](?:\S*:)?(\d+) /.exec(commandLine)?.[1] ?? defaultMetricsPort);
}

function networkOf(pid: number): string | undefined {
  return ifAlive(() => readlinkSync(`/proc/${pid}/ns/net`));
}

function portOf(address: string): number {
  return Number.parseInt(address.slice(-4), 16);
}

function textOf(pid: number, file: string): string {
  return ifAlive(() => readFileSync(`/proc/${pid}/${file}`, 'latin1')) ?? '';
}
