import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildImage, busyboxFiles } from '@orrery/container-runtime';
import { runProgram, Server } from '../cluster/child-process.ts';
import { until } from '../upstream/upstream-control-plane.ts';

const image = 'orrery.local/bench:1';
/** Short lines, as a web server logs them. Together they stay below the 10 MiB at which a kubelet rotates the file. */
export const logLines = 80_000;
const server = `mkdir /www; echo ok > /www/small; head -c 200000000 /dev/zero > /www/large
httpd -p 8080 -h /www; seq ${logLines} | sed 's#.*#GET /items/& HTTP/1.1 200 from 10.0.0.1#'; exec sleep 86400`;

/** Each call gives a layer that no node has. A large one also has this process's binary. */
export async function imageArchive(reference: string, isLarge = false): Promise<Uint8Array> {
  const large = isLarge && { '/large': { content: readFileSync(process.execPath) } };
  return buildImage({ reference, files: { ...(await busyboxFiles()), '/id': { content: randomUUID() }, ...large } });
}

/** A cluster with one real node, used through kubectl. */
export class RealNode {
  readonly loadImage: (archive: string) => Promise<unknown>;
  readonly kubeconfig: string;

  constructor(folder: string, loadImage: RealNode['loadImage']) {
    this.kubeconfig = join(folder, 'kubeconfig');
    this.loadImage = loadImage;
  }

  /** Starts the pod `web`. */
  async prepare(): Promise<void> {
    writeFileSync('web.tar', await imageArchive(image));
    await this.loadImage('web.tar');
    await until(async () => Boolean(await this.shell('kubectl get serviceaccount default')));
    await this.runPod('web', image, server);
    await until(async () => (await this.shell('kubectl logs web --tail=1')).includes(`/${logLines} `), 'the pod');
  }

  async runPod(name: string, from: string, script = 'exec sleep 86400'): Promise<void> {
    const run = 'kubectl run "$1" --image="$2" --command -- sh -c "$3"';
    await this.shell(`${run}; kubectl wait --for=condition=Ready --timeout=120s "pod/$1"`, name, from, script);
  }

  /** Resolves with the URL of the pod's server. The process ends with the namespaces. */
  async forwardPort(): Promise<string> {
    const script = 'kubectl --kubeconfig "$0" port-forward web :8080 | { head -n 1; cat > /dev/null; }';
    const line = await new Server('sh', ['-c', script, this.kubeconfig]).firstLine();
    return `http://${/127\S+/.exec(line)?.[0]}`;
  }

  shell(script: string, ...args: string[]): Promise<string> {
    const env = { ...process.env, KUBECONFIG: this.kubeconfig };
    return runProgram('bash', ['-eo', 'pipefail', '-c', script, 'bash', ...args], { env });
  }
}
