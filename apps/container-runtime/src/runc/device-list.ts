/** An entry of a device cgroup. An absent number stands for all. */
export interface DeviceRule {
  readonly type: 'b' | 'c';
  readonly major?: number | undefined;
  readonly minor?: number | undefined;
  /** Some of `rwm`: read, write, mknod. */
  readonly access: string;
}

/** Reads `devices.list` of cgroup v1. `undefined` where all devices are allowed, or the text is empty. */
export function parseDeviceList(text: string): DeviceRule[] | undefined {
  const numberOf = (part = '*') => (part === '*' ? undefined : Number(part));
  const rules = [...text.matchAll(/^([bc]) (\S+):(\S+) (\w+)$/gm)].map(([, type, major, minor, access = '']) => ({
    type: type as DeviceRule['type'],
    major: numberOf(major),
    minor: numberOf(minor),
    access,
  }));
  return rules.length > 0 ? rules : undefined;
}
