import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { succeeded } from '../support/orrery-command.ts';
import { type DockerEngine, driverImage, privilegeFlags } from './docker-engine.ts';
import { engineAddress } from './engine-host.ts';

export interface StandaloneOptions {
  /** Of `docker run`. */
  readonly dockerFlags?: readonly string[];
  readonly image?: string;
  readonly upFlags?: readonly string[];
}

/** The driver's image under plain `docker run`, as Testcontainers runs it. The engine's user reaches the API on a published port. */
export class StandaloneContainer {
  private readonly engine: DockerEngine;
  readonly name: string;

  constructor(engine: DockerEngine, name: string) {
    this.engine = engine;
    this.name = name;
  }

  /** Resolves with all that the container has printed when it is ready, or has exited. */
  async run({ dockerFlags = privilegeFlags, image = driverImage, upFlags = [] }: StandaloneOptions = {}) {
    const flags = [`--name=${this.name}`, '--publish=6443', ...dockerFlags];
    await this.engine.docker('run', '--detach', ...flags, image, `--tls-san=${engineAddress}`, ...upFlags);
    return this.awaitStart('0');
  }

  /** As `run`, for the same container. */
  async startAgain(): Promise<string> {
    const since = new Date().toISOString();
    await this.engine.docker('start', this.name);
    return this.awaitStart(since);
  }

  /** The output of a shell script in the container. */
  shell(script: string): Promise<string> {
    return this.engine.docker('exec', this.name, 'sh', '-ec', script);
  }

  async kubectl(args: readonly string[], input?: string): Promise<string> {
    return succeeded(await this.engine.user.run(['kubectl', `--kubeconfig=${this.kubeconfig}`, ...args], input)).trim();
  }

  async apply(...items: object[]): Promise<void> {
    const list = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
    await this.kubectl(['apply', '--validate=false', '-f', '-'], list);
  }

  /** Waits for what `kubectl wait --for` takes. */
  async wait(condition: string, pods: readonly string[], timeout = '90s'): Promise<void> {
    await this.kubectl(['wait', `--for=${condition}`, `--timeout=${timeout}`, 'pod', ...pods]).catch(async (cause) => {
      throw new Error(await this.kubectl(['get', 'events', '--field-selector=type=Warning']), { cause });
    });
  }

  inPod(name: string, script: string): Promise<string> {
    return this.kubectl(['exec', name, '--', 'sh', '-ec', script]);
  }

  async remove(): Promise<void> {
    await this.engine.docker('rm', '--force', '--volumes', this.name);
  }

  private get kubeconfig(): string {
    return join(this.engine.user.folder, `${this.name}.kubeconfig`);
  }

  private async awaitStart(since: string): Promise<string> {
    const follow = `sed '/^Orrery is ready$/q' <(docker logs --follow --since "$2" "$1" 2>&1 < /dev/null)`;
    const output = await this.engine.host.shell(`${follow} 2> /dev/null`, this.name, since);
    if (!output.endsWith('Orrery is ready')) return output;
    const port = /:(\d+)$/m.exec(await this.engine.docker('port', this.name, '6443'))?.[1];
    const kubeconfig = await this.shell('cat .orrery/kubeconfig');
    writeFileSync(this.kubeconfig, kubeconfig.replace(/https:\/\/[\d.]+:6443/, `https://${engineAddress}:${port}`));
    return output;
  }
}

/** A pod of the example image, with the label `app`, whose container runs a script. */
export function pod(name: string, script: string, spec: object = {}, container: object = {}) {
  const containers = [{ name: 'main', image: 'orrery.local/hello:1', command: ['sh', '-ec', script], ...container }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { app: name } },
    spec: { terminationGracePeriodSeconds: 0, containers, ...spec },
  };
}

/** A PVC, and a pod of the same name that has it at `/data`. `claim` is added to the PVC's spec. */
export function podWithVolume(name: string, claim: { volumeMode?: 'Block'; storageClassName?: string } = {}) {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '16Mi' } }, ...claim };
  const use = claim.volumeMode
    ? { volumeDevices: [{ name, devicePath: '/data' }] }
    : { volumeMounts: [{ name, mountPath: '/data' }] };
  return [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec },
    pod(name, 'sleep 3600', { volumes: [{ name, persistentVolumeClaim: { claimName: name } }] }, use),
  ];
}
