import { chownSync, mkdirSync, symlinkSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, isAbsolute, join } from 'node:path';
import { onPath } from '../../tools/setup/on-path.mjs';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { type Outcome, repository, run, succeeded } from '../support/orrery-command.ts';
import { TestMachine } from '../support/test-machine.ts';
import { engineAddress, enginePort } from './engine-host.ts';

export const nobody = 65_534;

/** Orrery also looks in the system's directories, whatever `PATH` says. */
const hideNodeBinaries = `for path in /usr/sbin /usr/lib/cni /usr/libexec/cni /opt/cni; do
  if [ -d $path ]; then mount -t tmpfs -o ro tmpfs $path; fi
done
: > ~/.no-ids; for file in /etc/subuid /etc/subgid; do if [ -e $file ]; then mount --bind ~/.no-ids $file; fi; done`;

/** The host of a user without root, who has Node, `docker`, kubectl and `orrery`, and nothing that real containers need. */
export class EngineUser extends TestMachine {
  protected override readonly namespaces = ['--net', '--mount', '--cgroup', '--pid'];
  private readonly bin = join(this.folder, 'bin');

  override async start(): Promise<void> {
    const first = `mount -t proc proc /proc; cd "$1"
      echo nameserver 127.0.0.1 > .resolv.conf; mount --bind .resolv.conf /etc/resolv.conf`;
    // What the user has left running ends with process 1.
    await this.createNamespaces({ first, last: ':', args: [this.folder] });
    mkdirSync(this.bin);
    symlinkSync(join(repository, 'apps/orrery/bin/orrery.js'), join(this.bin, 'orrery'));
    this.install(process.execPath, kubectlPath(), 'docker');
    chownSync(this.folder, nobody, nobody);
  }

  /** Puts binaries on the user's `PATH`, by their path or by their name on the test's `PATH`. */
  install(...binaries: string[]): void {
    for (const binary of binaries) {
      const path = isAbsolute(binary) ? binary : onPath(binary);
      if (path === undefined) throw new Error(`${binary} is not on PATH`);
      symlinkSync(path, join(this.bin, basename(binary)));
    }
  }

  /** Afterwards root has no iptables here either. */
  async hideNodeBinaries(): Promise<void> {
    await this.asRoot(hideNodeBinaries);
  }

  override get environment(): NodeJS.ProcessEnv {
    return { ...super.environment, DOCKER_HOST: `tcp://${engineAddress}:${enginePort}` };
  }

  /** Of the user, and of the user's group. */
  protected get id(): number {
    return nobody;
  }

  /** A command line that runs `command` as the user, in the home directory. For `spawn`, with `environment`. */
  asUser(command: readonly string[]): string[] {
    const user = ['setpriv', `--reuid=${this.id}`, `--regid=${this.id}`, '--clear-groups'];
    return this.inside([...user, 'env', '-C', this.folder, `PATH=${this.bin}`, ...command]);
  }

  override run(command: readonly string[], input = '', timeoutMs?: number): Promise<Outcome> {
    const [program = '', ...args] = this.asUser(command);
    return run(program, args, { env: this.environment, input, timeoutMs });
  }

  /** The script has bash's built-ins and the user's `PATH`. `orrery` there has no flag `--data`. */
  override async shell(script: string, ...args: string[]): Promise<string> {
    return succeeded(await this.run(['/bin/bash', '-ec', script, 'bash', ...args])).trim();
  }

  async asRoot(script: string, ...args: string[]): Promise<string> {
    return succeeded(await super.run(['bash', '-ec', script, 'bash', ...args])).trim();
  }

  override async remove(): Promise<void> {
    await this.removeNamespaces();
    await rm(this.folder, { recursive: true, force: true });
  }
}
