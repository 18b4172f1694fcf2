import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { kubectlPath } from '../../support/kubectl-versions.ts';
import { type Outcome, repository, run, succeeded } from '../../support/orrery-command.ts';
import { type BootFiles, writeBootFiles } from './boot-files.ts';

/** On ext4, and empty at boot. */
export const guestFolder = '/var/lib/guest';

/** Has only a link to this Node, whose own directory may have other binaries that would hide Debian's. */
const nodeFolder = '/run/node';

/** By the guest's clock. */
const scriptTimeoutMs = 600_000;

const kvm = ['-accel', 'kvm', '-cpu', 'host'];
/**
 * With `-icount` the guest's clock advances a nanosecond for each instruction, so the product's timeouts and probes hold however slow or busy the
 * host is. The CPU model has no AVX, which is slow to emulate.
 */
const emulation = ['-accel', 'tcg', '-cpu', 'Westmere', '-icount', 'shift=0'];

/** `norandmaps`: qemu reuses translated code only at the same address, and a node starts the same binaries all the time. */
const kernelOptions = 'console=ttyS0 quiet panic=-1 mitigations=off norandmaps';

/** A virtual machine with Debian's kernel and systemd. It sees this machine's files, keeps its changes to itself, and has no network. */
export class Guest {
  private readonly folder = mkdtempSync(join(tmpdir(), 'orrery-qemu-'));
  private qemu: ChildProcessWithoutNullStreams | undefined;
  private lines: AsyncIterator<string> | undefined;
  private qemuErrors = '';
  private qemuArgs: string[] = [];

  /** Resolves when the guest runs scripts. */
  async boot(): Promise<void> {
    const files = await writeBootFiles(this.folder);
    this.qemuArgs = [...((await hasKvm(files)) ? kvm : emulation), ...machineOptions(files, this.consolePath)];
    await this.powerOn();
  }

  /** Has systemd stop its units, and boots from the same disk. */
  async reboot(): Promise<void> {
    const exited = this.qemu && once(this.qemu, 'exit');
    await this.run('systemd-run --on-active=1 --timer-property=AccuracySec=1 systemctl --no-block start reboot.target');
    await exited;
    await this.powerOn();
  }

  /** Loses what the guest's kernel has not written, and boots from the same disk. */
  async powerCycle(): Promise<void> {
    if (this.qemu?.kill('SIGKILL')) await once(this.qemu, 'exit');
    await this.powerOn();
  }

  private async powerOn(): Promise<void> {
    this.qemu = spawn('qemu-system-x86_64', this.qemuArgs);
    this.qemu.stderr.on('data', (chunk) => {
      this.qemuErrors += chunk;
    });
    // `attempt` reports the end of qemu, with its reason.
    this.qemu.stdin.on('error', () => {});
    this.lines = createInterface({ input: this.qemu.stdout })[Symbol.asyncIterator]();
    await once(this.qemu, 'spawn');
    await this.run(`mkdir -p ${nodeFolder}; ln -sf '${process.execPath}' ${nodeFolder}/node`);
  }

  /** The output of a script that must succeed. */
  async run(script: string, input?: string): Promise<string> {
    return succeeded(await this.attempt(script, input));
  }

  /** Runs a script with `sh -e`, as root in the repository. Scripts run one after the other. Throws where the guest has ended. */
  async attempt(script: string, input = ''): Promise<Outcome> {
    const path = [nodeFolder, dirname(kubectlPath()), '/usr/sbin:/usr/bin:/sbin:/bin'].join(':');
    const env = { PATH: path, HOME: guestFolder, TMPDIR: guestFolder };
    this.qemu?.stdin.write(`${JSON.stringify({ script, input, env, cwd: repository, timeout: scriptTimeoutMs })}\n`);
    const line = await this.lines?.next();
    if (line?.done === false) return JSON.parse(line.value) as Outcome;
    const consoleText = existsSync(this.consolePath) ? readFileSync(this.consolePath, 'utf8') : '';
    throw new Error(`the guest has ended: ${this.qemuErrors}${consoleText.slice(-4000)}`);
  }

  async remove(): Promise<void> {
    if (this.qemu?.kill('SIGKILL')) await once(this.qemu, 'exit');
    rmSync(this.folder, { recursive: true, force: true });
  }

  private get consolePath(): string {
    return join(this.folder, 'console');
  }
}

/** In a nested VM, KVM may accept a guest and never run it. Without a root file system the kernel panics at once, and qemu exits. */
async function hasKvm({ kernel }: BootFiles): Promise<boolean> {
  const args = [...kvm, '-nodefaults', '-display', 'none', '-no-reboot', '-kernel', kernel, '-append', 'panic=-1'];
  return (await run('timeout', ['--signal=KILL', '20', 'qemu-system-x86_64', ...args, '-m', '256'])).exitCode === 0;
}

function machineOptions({ kernel, initramfs, disk }: BootFiles, consolePath: string): string[] {
  return [
    ...['-nodefaults', '-nic', 'none', '-display', 'none', '-no-reboot', '-m', '3G'],
    ...['-kernel', kernel, '-initrd', initramfs, '-append', kernelOptions],
    ...['-drive', `file=${disk},format=raw,if=virtio,cache=unsafe`],
    ...['-virtfs', 'local,path=/,mount_tag=host,readonly=on,security_model=none,multidevs=remap'],
    ...['-serial', `file:${consolePath}`],
    ...['-device', 'virtio-serial', '-chardev', 'stdio,id=agent', '-device', 'virtserialport,chardev=agent'],
  ];
}
