import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { powerCutScript } from '../../hosts/harness/host.ts';
import { eventually } from '../../support/eventually.ts';
import { run, succeeded } from '../../support/orrery-command.ts';

/** The mount exists only in this process's namespace, and so cannot outlive the test. */
const holderScript = `mount -o loop "$1" "$2"; mkdir -p "$2/data"; sync -f "$2"; exec 9< "$2"; echo; read -r _ || :; ${powerCutScript}`;

/** An ext4 file system that can lose power. `directory` is a link into it. */
export class PowerDisk {
  private holder: ChildProcess | undefined;
  private readonly image: string;

  constructor(private readonly directory: string) {
    this.image = `${directory}.img`;
  }

  async create(): Promise<void> {
    succeeded(await run('mkfs.ext4', ['-q', this.image, '128M']));
    await this.mount();
  }

  async mount(): Promise<void> {
    const point = `${this.directory}.mount`;
    mkdirSync(point, { recursive: true });
    const args = ['--mount', 'sh', '-ec', holderScript, 'sh', this.image, point];
    const holder = spawn('unshare', args, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.holder = holder;
    const [output] = await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
    if (!Buffer.isBuffer(output)) throw new Error(`${this.image} was not mounted`);
    rmSync(this.directory, { force: true });
    symlinkSync(`/proc/${holder.pid}/root${point}/data`, this.directory);
  }

  /** Drops the writes that were not synced, and unmounts it. No process may have files open on it. */
  async cutPower(): Promise<void> {
    const { holder } = this;
    this.holder = undefined;
    if (holder === undefined || holder.exitCode !== null) return;
    holder.stdin?.end();
    const [code] = await once(holder, 'exit');
    if (code !== 0) throw new Error(`the power of ${this.image} was not cut`);
    const isReleased = async () => succeeded(await run('losetup', ['--associated', this.image])) === '';
    await eventually(`${this.image} is unmounted`, isReleased);
  }
}
