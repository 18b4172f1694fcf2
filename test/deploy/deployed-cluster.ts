import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { UserProject } from '../../tools/pack/user-project.ts';
import { builtOnce, productInputs } from '../../tools/test/built-once.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { type Outcome, repository, run, succeeded } from '../support/orrery-command.ts';
import type { TestMachine } from '../support/test-machine.ts';

/** The flags that deploy `examples/own-service`. */
export const ownServices = ['tickets.mjs', 'prices.cjs'].map((file) => `--service=examples/own-service/${file}`);

/** A cluster whose services run in containers on a test's machine, made and used by the commands of docs/guides/deploy.md. */
export class DeployedCluster {
  readonly folder: string;
  readonly images: string;
  /** Where the machine reaches the API. */
  address = '';

  private namespace = 'orrery';
  private rounds = 0;

  constructor(
    private readonly machine: TestMachine,
    name = 'the deployment',
  ) {
    this.folder = join(dirname(machine.data), name);
    this.images = join(dirname(machine.data), 'images.tar');
  }

  async buildImages(...flags: string[]): Promise<void> {
    const build = async (file: string) =>
      succeeded(await run(process.execPath, ['tools/deploy/images.ts', file, ...flags], { timeoutMs: 600_000 }));
    // With flags, they depend on this cluster's files.
    if (flags.length > 0) return void (await build(this.images));
    const recipe = { kind: 'images', inputs: [...productInputs, 'tools/deploy'] };
    cpSync(
      join(await builtOnce(recipe, (directory) => build(join(directory, 'images.tar'))), 'images.tar'),
      this.images,
    );
  }

  /** As a user of the package does it. Returns the archive, which has only the images of this deployment. */
  async buildOwnImages(): Promise<string> {
    const user = new UserProject(`${this.folder} project`);
    await user.installOrrery();
    await user.run('orrery', ['deployment', 'images', this.folder]);
    return join(this.folder, 'images.tar');
  }

  async prepare(...flags: string[]): Promise<void> {
    this.namespace = /--namespace=(\S+)/.exec(flags.join(' '))?.[1] ?? this.namespace;
    const nodes = `--node-folder=${this.folder} nodes`;
    // As systemd has it on a machine: real nodes share their mounts.
    await this.machine.shell('mount --make-rshared /');
    succeeded(await run(process.execPath, ['tools/deploy/deployment.ts', this.folder, nodes, ...flags]));
  }

  /** The components that the cluster has, in the order in which they start. */
  get parts(): string[] {
    return Object.keys(parse(readFileSync(join(this.folder, 'values.yaml'), 'utf8')).components);
  }

  /** For a deployment on the machine's own cluster. Waits as long as the guide does for the API server to be ready. */
  async findApiIn(namespace: string): Promise<void> {
    const kubectl = [kubectlPath(), `--namespace=${namespace}`];
    const rollout = [...kubectl, 'rollout', 'status', 'deployment/apiserver', '--timeout=5m'];
    const { exitCode, stderr } = await this.machine.run(rollout, '', 330_000);
    if (exitCode !== 0) {
      const state =
        '"$@" get pods; for pod in $("$@" get pods -o name); do "$@" logs --prefix --tail=5 $pod || true; done';
      throw new Error(`the API server is not ready: ${stderr}\n${await this.machine.shell(state, ...kubectl)}`);
    }
    const service = [`--namespace=${namespace}`, 'service/apiserver'];
    this.address = await this.machine.kubectl('get', ...service, '-o=jsonpath={.spec.clusterIP}');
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

  /** Runs a command with `--deployment`. */
  orrery(...words: string[]): Promise<Outcome> {
    return this.command(...words, `--deployment=${this.folder}`);
  }

  /** The machine's Docker is that of a `DockerHost`, if there is one. */
  commandLine(...words: string[]): string[] {
    const docker = `DOCKER_HOST=unix://${this.machine.folder}/docker.sock`;
    const orrery = [process.execPath, join(repository, 'apps/orrery/bin/orrery.js')];
    return ['env', docker, ...orrery, ...words];
  }

  command(...words: string[]): Promise<Outcome> {
    return this.machine.run(this.commandLine(...words), '', 330_000);
  }

  /** kubectl on the machine's own cluster, in the deployment's namespace. */
  outer(...args: string[]): Promise<string> {
    return this.machine.kubectl(`--namespace=${this.namespace}`, ...args);
  }

  async loseVolume(pod: string): Promise<void> {
    const claim = `pvc/data-${pod}`;
    await this.outer('delete', claim, `pod/${pod}`, '--wait=false');
    await this.outer('wait', '--for=delete', claim);
    // A pod that was made while the old PVC still existed would wait for it.
    await this.outer('delete', `pod/${pod}`, '--ignore-not-found');
    await this.outer('wait', '--for=create', `pod/${pod}`);
  }

  async json(...words: string[]) {
    return JSON.parse(succeeded(await this.orrery(...words, '--json')));
  }

  /** The rows of `orrery status` for some services. */
  async statusOf(...services: string[]): Promise<{ instance: string; healthy: boolean; build: string }[]> {
    return (await this.json('status')).filter(({ service }: { service: string }) => services.includes(service));
  }

  async applyExample(): Promise<void> {
    await this.kubectl('apply', '--validate=false', '-f', join(repository, 'k8s-manifests/examples/hello.yaml'));
  }

  /** With `ownServices`: the price that they give the example's ticket. */
  async priceTicket(): Promise<string> {
    await this.kubectl('apply', '--validate=false', '-f', join(repository, 'examples/own-service/ticket.yaml'));
    await this.kubectl('wait', '--for=jsonpath={.status.price}', 'ticket/opera');
    return this.kubectl('get', 'ticket/opera', '-o=jsonpath={.status.price}');
  }

  /** Scales the example, which takes every service of a cluster with simulated nodes, and answers how many of its pods are ready then. */
  async scaleExample(replicas: number): Promise<number> {
    await this.kubectl('scale', 'deployment/hello', `--replicas=${replicas}`);
    await this.kubectl('rollout', 'status', 'deployment/hello');
    await this.kubectl('wait', `--for=jsonpath={.status.replicas}=${replicas}`, 'deployment/hello');
    return Number(await this.kubectl('get', 'deployment/hello', '-o=jsonpath={.status.readyReplicas}'));
  }

  /**
   * Gives every service new work: a pod with a volume, behind a load balancer and an Ingress, and a look at the nodes' use. Answers the pages that
   * the pod gets by its Service's name, from the load balancer and from the Ingress.
   */
  async exerciseEveryService(): Promise<string[]> {
    const name = `round-${++this.rounds}`;
    const file = join(this.folder, `${name}.json`);
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objectsOfRound(name) }));
    await this.kubectl('apply', '--validate=false', '-f', file);
    await this.kubectl('rollout', 'status', `deployment/${name}`);
    const addressOf = async (object: string) => {
      await this.kubectl('wait', '--for=jsonpath={.status.loadBalancer.ingress[0].ip}', object);
      return this.kubectl('get', object, '-o=jsonpath={.status.loadBalancer.ingress[0].ip}');
    };
    const hosts = [name, await addressOf(`service/${name}`), await addressOf(`ingress/${name}`)];
    const pages = await this.kubectl(
      'exec',
      `deployment/${name}`,
      '--',
      'curl',
      '-fsm3',
      '--fail-early',
      `-HHost: ${name}`,
      ...hosts,
    );
    await this.kubectl('top', 'node', 'node-1');
    await this.kubectl('delete', '--wait=false', '--ignore-not-found', '-f', file);
    return pages.split('\n').map((page) => page.replace(new RegExp(`${name}-\\S+`), 'the new pod'));
  }
}

/** What `exerciseEveryService` answers where all work. */
export const pagesOfNewPod = Array(3).fill('Hello from the new pod (hello:1)');

function objectsOfRound(name: string): object[] {
  const metadata = { name };
  const labels = { app: name };
  const claim = { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } } };
  const pod = {
    containers: [{ name, image: 'orrery.local/hello:1', volumeMounts: [{ name: 'pages', mountPath: '/tmp/www' }] }],
    volumes: [{ name: 'pages', ephemeral: { volumeClaimTemplate: claim } }],
  };
  const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }];
  return [
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } },
    },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: { type: 'LoadBalancer', selector: labels, ports: [{ port: 80, targetPort: 8080 }] },
    },
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata,
      spec: { rules: [{ host: name, http: { paths } }] },
    },
  ];
}
