import { callsByCapability, harmlessCalls } from './system-calls.ts';

/** All of `clone`'s flags that make a namespace. */
const namespaceFlags = 0x7e020000;
/** The address family that leads to a virtual machine's host, past every network namespace. */
const vsock = 40;
/** Linux, its 32-bit and old-version guises, and the question which one is set. */
const personalities = [0, 0x8, 0x20000, 0x20008, 0xffffffff];
const notImplemented = 38;

const architectures: Readonly<Record<string, readonly string[]>> = {
  x64: ['SCMP_ARCH_X86_64', 'SCMP_ARCH_X86'],
  arm64: ['SCMP_ARCH_AARCH64', 'SCMP_ARCH_ARM'],
};

/** The filter of `seccompProfile: RuntimeDefault`, in OCI's form. */
export function defaultSeccomp(capabilities: readonly string[], architecture: string): object {
  const action = 'SCMP_ACT_ALLOW';
  const allowIf = (name: string, op: string, value: number) => ({
    names: [name],
    action,
    args: [{ index: 0, op, value }],
  });
  const granted = new Set(capabilities.flatMap((name) => callsByCapability[name] ?? []));
  const withoutNamespaces = [
    allowIf('clone', 'SCMP_CMP_MASKED_EQ', namespaceFlags),
    // A filter cannot read the flags of clone3; this answer makes C libraries fall back to clone.
    { names: ['clone3'], action: 'SCMP_ACT_ERRNO', errnoRet: notImplemented },
  ];
  return {
    defaultAction: 'SCMP_ACT_ERRNO',
    architectures: architectures[architecture],
    syscalls: [
      { names: [...harmlessCalls, ...granted], action },
      allowIf('socket', 'SCMP_CMP_NE', vsock),
      ...personalities.map((value) => allowIf('personality', 'SCMP_CMP_EQ', value)),
      ...(granted.has('clone') ? [] : withoutNamespaces),
    ],
  };
}
