import { dirname, join } from 'node:path';
import { kubectlPath } from '../e2e/kubectl-versions.ts';
import { repository, run, succeeded } from '../e2e/orrery-command.ts';
import type { TestMachine } from '../network/test-machine.ts';

/** A cluster whose services run in containers on a test's machine, made and used by the commands of docs/deploy.md. */
export class DeployedCluster {
  readonly folder: string;
  readonly images: string;
  /** Where the machine reaches the API. */
  address = '';

  constructor(private readonly machine: TestMachine) {
    this.folder = join(dirname(machine.data), 'the deployment');
    this.images = join(dirname(machine.data), 'images.tar');
  }

  async prepare(...flags: string[]): Promise<void> {
    succeeded(await run(process.execPath, ['tools/deploy/images.ts', this.images], { timeoutMs: 600_000 }));
    succeeded(await run(process.execPath, ['tools/deploy/deployment.ts', this.folder, ...flags]));
  }

  /** Repeats the command while it fails: nothing tells a client that services have come back. */
  async kubectl(...args: string[]): Promise<string> {
    const access = [
      `--kubeconfig=${this.folder}/kubeconfig`,
      `--server=https://${this.address}:6443`,
      '--tls-server-name=apiserver',
    ];
    const repeated = 'until timeout 30 "$@"; do [ $SECONDS -lt 85 ] || exit 1; sleep 1; done';
    return this.machine.shell(repeated, kubectlPath(), ...access, ...args);
  }

  async applyExample(): Promise<void> {
    await this.kubectl('apply', '--validate=false', '-f', join(repository, 'k8s-manifests/examples/hello.yaml'));
  }

  /** Scales the example, which takes every service, and answers how many of its pods are ready then. */
  async scaleExample(replicas: number): Promise<number> {
    await this.kubectl('scale', 'deployment/hello', `--replicas=${replicas}`);
    await this.kubectl('rollout', 'status', 'deployment/hello');
    return Number(await this.kubectl('get', 'deployment/hello', '-o=jsonpath={.status.readyReplicas}'));
  }
}
