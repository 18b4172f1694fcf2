import { readFileSync } from 'node:fs';

/** Bit numbers from capabilities(7). Root in a Docker container has neither by default. */
const bits = { NET_ADMIN: 12n, SYS_ADMIN: 21n };

export type Capability = keyof typeof bits;

/** Whether this process has the Linux capability in effect. False on other systems. */
export function hasCapability(capability: Capability): boolean {
  try {
    const [, mask = '0'] = /^CapEff:\s*(\w+)$/m.exec(readFileSync('/proc/self/status', 'utf8')) ?? [];
    return ((BigInt(`0x${mask}`) >> bits[capability]) & 1n) === 1n;
  } catch {
    return false;
  }
}
