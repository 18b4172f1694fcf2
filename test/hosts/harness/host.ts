import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../support/eventually.ts';
import { run, succeeded } from '../../support/orrery-command.ts';
import { TestMachine } from '../../support/test-machine.ts';

/** The arguments are the disk's image, its mount point and the host name. Descriptor 9 stays on the mounted image. */
const bootScript = `mount -t proc proc /proc
mount -t tmpfs -o mode=755 tmpfs /run
mount -o loop,noinit_itable "$1" "$2"
exec 9< "$2"
for path in /etc /var/lib /var/log; do
  mkdir -p "$2/.upper$path" "$2/.work$path"
  mount -t overlay -o "lowerdir=$path,upperdir=$2/.upper$path,workdir=$2/.work$path" overlay $path
done
hostname "$3"
rm -f /etc/resolv.conf
echo 'nameserver 127.0.0.1' > /etc/resolv.conf
printf '127.0.0.1 localhost\\n::1 localhost\\n' > /etc/hosts
[ -s "$2/.upper/etc/machine-id" ] || tr -d - < /proc/sys/kernel/random/uuid > /etc/machine-id
cat /proc/sys/kernel/random/uuid > /run/boot_id
mount --bind /run/boot_id /proc/sys/kernel/random/boot_id
sync -f "$2"`;

/** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH drops unsynced writes. Then PID 1 exits, and the kernel kills the rest. */
export const powerCutScript = `perl -e '$flags = pack "L", 2; ioctl STDIN, 0x8004587D, $flags or die $!' <&9`;

/** What the hosts of one network have in common. */
export interface Site {
  /** Has the bridge `lan`. */
  readonly networkSwitch: TestMachine;
  /** Each host mounts its own disk here. */
  readonly home: string;
  /** First on each host's `PATH`, with `orrery` in it. */
  readonly bin: string;
}

export const addressOf = (number: number) => `198.18.0.${number}`;
export const gateway = addressOf(254);

/** A machine that also has its own processes, host name, `/run` and disk, and that can lose power. */
export class Host extends TestMachine {
  readonly name: string;
  readonly address: string;
  /** The same path on each host, for different files. */
  override readonly data: string;
  override readonly orreryCommand: string[];
  protected override readonly namespaces = ['--net', '--mount', '--cgroup', '--pid', '--uts', '--ipc'];
  private readonly image = join(this.folder, 'disk.img');
  private readonly number: number;
  private readonly site: Site;
  /** The bridge of the switch to which the cable leads. */
  private bridge = 'lan';

  constructor(number: number, site: Site) {
    super();
    this.number = number;
    this.site = site;
    this.name = `host-${number}`;
    this.address = addressOf(number);
    this.data = join(site.home, '.orrery');
    this.orreryCommand = [join(site.bin, 'orrery')];
  }

  /** `orrery up` names the first node itself. */
  get nodeName(): string {
    return this.number === 1 ? 'node-1' : this.name;
  }

  override get environment(): NodeJS.ProcessEnv {
    return { ...super.environment, PATH: `${this.site.bin}:${process.env.PATH}`, HOME: this.site.home };
  }

  /** Commands run in the home directory, so `orrery` needs no `--data`. */
  override inside(command: readonly string[]): string[] {
    return super.inside(['env', `--chdir=${this.site.home}`, ...command]);
  }

  /** Boots with an empty disk. */
  override async start(): Promise<void> {
    rmSync(this.image, { force: true });
    const options = ['-q', '-m0', '-E', 'lazy_itable_init=1,lazy_journal_init=1'];
    succeeded(await run('mkfs.ext4', [...options, this.image, '16G']));
    await this.boot();
  }

  /** Boots from what the disk has kept. Orrery is not started. */
  async boot(): Promise<void> {
    if (this.isRunning) throw new Error(`${this.name} is already running`);
    const args = [this.image, this.site.home, this.name];
    await this.createNamespaces({ first: bootScript, last: powerCutScript, args });
    const mac = `02:00:00:00:00:${this.number.toString(16).padStart(2, '0')}`;
    await this.site.networkSwitch.shell(
      `ip link add ${this.name} up master ${this.bridge} type veth peer name eth0 address ${mac} netns ${this.networkNamespace}`,
    );
    await this.shell(
      `ip link set eth0 up; ip address add ${this.address}/24 dev eth0; ip route add default via ${gateway}`,
    );
  }

  /** The link goes first, so no peer gets a FIN or RST. Processes, mounts, rules and unsynced writes are lost. */
  async cutPower(): Promise<void> {
    if (!this.isRunning) throw new Error(`${this.name} is already off`);
    await this.site.networkSwitch.shell(`ip link delete ${this.name}`);
    await this.removeNamespaces();
    const isReleased = async () => succeeded(await run('losetup', ['--associated', this.image])) === '';
    await eventually(`the disk of ${this.name} is unmounted`, isReleased);
  }

  bootId(): Promise<string> {
    return this.shell('cat /proc/sys/kernel/random/boot_id');
  }

  /** An empty host takes the name and the address. */
  async replace(): Promise<void> {
    if (this.isRunning) await this.cutPower();
    await this.start();
  }

  /** Drops all frames in both directions. The link stays up. */
  async partition(): Promise<void> {
    await this.site.networkSwitch.shell(`ip link set ${this.name} nomaster`);
  }

  async heal(): Promise<void> {
    await this.site.networkSwitch.shell(`ip link set ${this.name} master ${this.bridge}`);
  }

  async moveTo(bridge: string): Promise<void> {
    this.bridge = bridge;
    if (this.isRunning) await this.heal();
  }

  override async remove(): Promise<void> {
    await this.removeNamespaces();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
