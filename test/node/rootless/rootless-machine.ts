import { execFileSync } from 'node:child_process';
import { chownSync, readFileSync } from 'node:fs';
import { type TarMember, writeTar } from '@orrery/runtime/tar';
import { MockRegistry } from '../../../apps/container-runtime/src/images/mock-registry.fixture.driver.ts';
import { type Outcome, succeeded } from '../../support/orrery-command.ts';
import { TestMachine } from '../../support/test-machine.ts';

const nobody = 65_534;
/** An address of the machine other than loopback. */
export const outerAddress = '192.0.2.7';

/** The one-time setup, within the machine's own mounts. */
const setUp = `echo nobody:200000:65536 > ~/ids
for file in subuid subgid; do mount --bind ~/ids /etc/$file; done
mount -t tmpfs tmpfs /dev/net; mknod -m 666 /dev/net/tun c 10 200
ip address add ${outerAddress} dev lo`;

/** A machine whose commands a user without root types. A registry on its loopback has the tag `busybox`, whose second layer deletes `/old`. */
export class RootlessMachine extends TestMachine {
  readonly registry = new MockRegistry();

  override async start(): Promise<void> {
    await super.start();
    await this.asRoot(setUp);
    chownSync(this.folder, nobody, nobody);
    await this.registry.start(this.networkNamespace);
    this.registry.addImage('busybox', [writeTar(busybox()), writeTar([{ path: '.wh.old', type: 'file' }])]);
  }

  override async remove(): Promise<void> {
    this.registry.close();
    await this.shell('shopt -s nullglob; for data in ~/.local/state/orrery/*/; do orrery down --data "$data"; done');
    await super.remove();
  }

  override run(command: readonly string[], input?: string, timeoutMs?: number): Promise<Outcome> {
    const user = ['setpriv', `--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups', 'env', '-C', this.folder];
    return super.run([...user, ...command], input, timeoutMs);
  }

  /** The script can call `orrery`, without the flag `--data`. */
  override shell(script: string, ...args: string[]): Promise<string> {
    const [node, command] = this.orreryCommand;
    return super.shell(`orrery() { '${node}' '${command}' "$@"; }\n${script}`, ...args);
  }

  async asRoot(script: string): Promise<string> {
    return succeeded(await super.run(['bash', '-ec', script])).trim();
  }

  image(tag = 'busybox'): string {
    return `${this.registry.host.replace('127.0.0.1', 'localhost')}/images:${tag}`;
  }

  /** A pod with the label `app`, whose container runs a script. */
  pod(name: string, script: string, spec: object = {}, container: object = {}) {
    const containers = [{ name: 'main', image: this.image(), command: ['sh', '-ec', script], ...container }];
    return {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, labels: { app: name } },
      spec: { terminationGracePeriodSeconds: 0, containers, ...spec },
    };
  }

  async ready(...pods: string[]): Promise<void> {
    await this.kubectl('wait', '--for=condition=Ready', '--timeout=90s', ...pods.map((name) => `pod/${name}`)).catch(
      async (cause) => {
        throw new Error(await this.kubectl('get', 'events'), { cause });
      },
    );
  }
}

export function claim(name: string, mode = 'ReadWriteOnce') {
  const spec = { accessModes: [mode], resources: { requests: { storage: '1Mi' } } };
  return { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec };
}

export function busybox(): TarMember[] {
  const names = execFileSync('/bin/busybox', ['--list']).toString().trim().split('\n');
  return [
    ...names.map((name) => ({ path: `bin/${name}`, type: 'symlink', linkTarget: 'busybox' }) as const),
    { path: 'bin/busybox', type: 'file', mode: 0o755, content: readFileSync('/bin/busybox') },
    { path: 'tmp', type: 'directory', mode: 0o1777 },
    { path: 'old/file', type: 'file' },
  ];
}
