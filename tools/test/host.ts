import { existsSync, readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { chromiumPath } from '../screenshot/chromium.ts';
import { onPath } from '../setup/on-path.mjs';

const capabilityBits = { NET_ADMIN: 12n, SYS_ADMIN: 21n };

const probed = new Map<string, string | undefined>();

/** Why this host cannot meet a need of a test (see `needs.ts`); `undefined` if it can. Each need is probed once. */
export function hostLack(need: string): string | undefined {
  if (!probed.has(need)) probed.set(need, probe(need));
  return probed.get(need);
}

function probe(need: string): string | undefined {
  if (need === 'linux') return existsSync('/proc/self/status') ? undefined : 'not Linux with /proc';
  if (need === 'root')
    return hostLack('linux') ?? rootLack(process.getuid?.(), readFileSync('/proc/self/status', 'utf8'));
  const path = need === 'chromium' ? chromiumPath() : onPath(need);
  return path ? undefined : `${need} is not on PATH`;
}

/** Root in an ordinary container has user 0, but may neither mount nor change the network. */
export function rootLack(user: number | undefined, processStatus: string): string | undefined {
  if (user !== 0) return 'not root';
  const effective = BigInt(`0x${/^CapEff:\s*([0-9a-f]+)$/m.exec(processStatus)?.[1] ?? '0'}`);
  const missing = Object.entries(capabilityBits).filter(([, bit]) => ((effective >> bit) & 1n) === 0n);
  return missing.length === 0 ? undefined : `root without ${missing.map(([name]) => `CAP_${name}`).join(' and ')}`;
}

/** For a worker with its clusters and child processes. As much again is left for the checks that run beside them. */
const workerBytes = 2 * 1024 ** 3;

/** One for each core, as memory allows. */
export function workersFor(cores: number, bytes: number): number {
  return Math.max(1, Math.min(cores, Math.floor(bytes / workerBytes) - 1));
}

/** Of the host, or the limit of the container. */
export function memoryBytes(): number {
  return Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
}
