import { spawn } from 'node:child_process';
import { type ApiObject, apiVersionOf, type ResourceInfo } from '@orrery/api/objects';
import type { HttpsCluster } from '../../support/https-cluster.ts';
import type { Kubectl } from '../../support/kubectl-versions.ts';
import { EventReader } from './faces/event-reader.ts';
import { kubectlName, type OpenWatch, type PatchType } from './faces/face.ts';

/** An object that was made, and what it is an object of. */
export interface Member {
  readonly info: ResourceInfo;
  readonly name: string;
}

/**
 * kubectl, as a person or a script calls it: each command for objects of many resources, since most of the time of a
 * command is the start of the program. Every answer has the objects in the order of the members; a missing one rejects.
 */
export class KubectlCalls {
  constructor(
    private readonly cluster: HttpsCluster,
    private readonly kubectl: Kubectl,
    private readonly namespace: string,
  ) {}

  async create(members: readonly Member[], objects: readonly unknown[]): Promise<ApiObject[]> {
    return inOrder(members, await this.run(['create', '-f', '-', '-o', 'json'], listOf(objects)));
  }

  async get(members: readonly Member[]): Promise<ApiObject[]> {
    return inOrder(members, await this.run(['get', ...members.map(targetOf), '-o', 'json']));
  }

  /** All objects of the members' resources, of which the members are some. */
  async list(members: readonly Member[]): Promise<ApiObject[]> {
    const resources = members.map(({ info }) => kubectlName(info)).join(',');
    return inOrder(members, await this.run(['get', resources, '-o', 'json']));
  }

  async replace(members: readonly Member[], objects: readonly ApiObject[]): Promise<ApiObject[]> {
    return inOrder(members, await this.run(['replace', '-f', '-', '-o', 'json'], listOf(objects)));
  }

  async patch(members: readonly Member[], type: Exclude<PatchType, 'apply'>, patch: unknown): Promise<ApiObject[]> {
    const flags = [`--type=${type}`, '-p', JSON.stringify(patch), '-o', 'json'];
    return inOrder(members, await this.run(['patch', ...members.map(targetOf), ...flags]));
  }

  async apply(members: readonly Member[], objects: readonly unknown[]): Promise<ApiObject[]> {
    const flags = ['--server-side', '--force-conflicts', '--field-manager=contract', '-o', 'json'];
    return inOrder(members, await this.run(['apply', '-f', '-', ...flags], listOf(objects)));
  }

  /** The tables that a person sees: each with its header and its rows. */
  async tables(members: readonly Member[]): Promise<string[][]> {
    const text = await this.run(['get', ...members.map(targetOf), '-o', 'wide']);
    return text.split('\n\n').map((table) => table.trim().split('\n'));
  }

  async delete(members: readonly Member[]): Promise<void> {
    await this.run(['delete', ...members.map(targetOf), '--wait=false']);
  }

  /** Everything of one resource, beginning with what is there: kubectl watches no two at once. */
  watch({ info }: Member): OpenWatch {
    const args = ['get', kubectlName(info), '-n', this.namespace, '--watch', '--output-watch-events', '-o', 'json'];
    const child = spawn(this.kubectl.path, args, { env: this.cluster.kubectlEnvironment });
    const ended = new Promise<void>((resolve) => child.once('close', () => resolve()));
    const reader = new EventReader(() => child.kill());
    let problem = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      problem += text;
    });
    child.stdout.setEncoding('utf8').on('data', (text: string) => reader.take(text));
    void ended.then(() => reader.fail(new Error(`kubectl get --watch ended: ${problem}`)));
    return {
      next: (name) => reader.next(name),
      close: async () => {
        await reader.close();
        await ended;
      },
    };
  }

  private async run(args: readonly string[], input = ''): Promise<string> {
    const run = await this.cluster.kubectl([...args, '-n', this.namespace], input, this.kubectl.path);
    if (run.exitCode !== 0) throw new Error(`kubectl ${args.join(' ')}: ${run.stderr}`);
    return run.stdout;
  }
}

/** `pods.v1./web`, as kubectl takes an object of a resource in one version. */
function targetOf({ info, name }: Member): string {
  return `${kubectlName(info)}/${name}`;
}

function listOf(items: readonly unknown[]): string {
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

/** Changes answer with one document after the other, reads of more than one object with a List. */
function inOrder(members: readonly Member[], text: string): ApiObject[] {
  const documents = text.split(/(?<=^\})\n/m).filter((document) => document.trim() !== '');
  const objects = documents.flatMap((document) => {
    const object = JSON.parse(document);
    return (object.kind === 'List' ? object.items : [object]) as ApiObject[];
  });
  return members.map(({ info, name }) => {
    const found = objects.find(
      ({ apiVersion, kind, metadata }) =>
        apiVersion === apiVersionOf(info) && kind === info.kind && metadata.name === name,
    );
    if (found === undefined) throw new Error(`kubectl shows no ${kubectlName(info)} ${name}: ${text}`);
    return found;
  });
}
