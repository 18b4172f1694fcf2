import { isWithinSkew, PROTOCOL_VERSION } from '@orrery/bus';
import type { Milliseconds } from '@orrery/runtime';

const clockSkewMax: Milliseconds = 5_000;

export const clockRemedy = 'synchronize the clocks of all hosts, for example with timedatectl set-ntp true';

/** For a worker whose clock is ahead of its cluster's by `clockSkew`. Earlier releases publish no protocol version. */
export function skewWarnings(clockSkew: Milliseconds, protocolVersion = PROTOCOL_VERSION): string[] {
  const warnings: string[] = [];
  if (Math.abs(clockSkew) > clockSkewMax) {
    const distance = `${Math.round(Math.abs(clockSkew) / 1000)} s ${clockSkew > 0 ? 'ahead of' : 'behind'}`;
    warnings.push(`this host's clock is ${distance} the cluster's; ${clockRemedy}`);
  }
  if (!isWithinSkew(String(protocolVersion))) {
    warnings.push(
      `the cluster has protocol version ${protocolVersion}, which is incompatible with this host's ${PROTOCOL_VERSION}; install the servers' release of Orrery here`,
    );
  }
  return warnings;
}
