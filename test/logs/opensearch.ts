import { cpSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestMachine } from '../support/test-machine.ts';

export const openSearchUrl = 'http://127.0.0.1:9200';

const settings = (folder: string) => `discovery.type: single-node
network.host: 127.0.0.1
path.data: ${folder}/data
path.logs: ${folder}/logs
cluster.routing.allocation.disk.threshold_enabled: false
`;
const jvmOptions = ['-Xms384m', '-Xmx384m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];

/** The `opensearch` on `PATH`, on the loopback of a test machine. It refuses to run as root, so a user namespace gives root another ID. */
export class OpenSearch {
  private readonly folder = mkdtempSync(join(tmpdir(), 'orrery-opensearch-'));

  constructor(private readonly machine: TestMachine) {}

  async start(): Promise<void> {
    const { folder, machine } = this;
    const program = await machine.shell('realpath "$(command -v opensearch)"');
    cpSync(join(dirname(program), '../config'), join(folder, 'config'), { recursive: true });
    writeFileSync(join(folder, 'config/opensearch.yml'), settings(folder));
    const own = [...jvmOptions, `-Djava.io.tmpdir=${folder}`, '21-:-javaagent:agent/opensearch-agent.jar'];
    writeFileSync(join(folder, 'config/jvm.options'), own.join('\n'));
    const condaJava = join(dirname(program), '../../../lib/jvm');
    const start = `export JAVA_HOME="$3" OPENSEARCH_PATH_CONF="$2/config" OPENSEARCH_TMPDIR="$2"
      unshare --map-user 65534 --map-group 65534 "$1" > "$2/output" 2>&1 < /dev/null &
      echo $! > "$2/pid"`;
    await machine.shell(start, program, folder, existsSync(condaJava) ? condaJava : (process.env.JAVA_HOME ?? ''));
  }

  async ready(): Promise<void> {
    const wait = `until curl -fs "$1/_cluster/health?wait_for_status=yellow"; do
      kill -0 $(cat "$2/pid") || { rm "$2/pid"; cat "$2/output" >&2; exit 1; }; sleep 0.5; done`;
    await this.machine.shell(wait, openSearchUrl, this.folder);
  }

  /** Throws for a status other than 2xx. */
  async post<Response>(path: string, body?: object): Promise<Response> {
    const curl = 'curl -sS --fail-with-body -X POST -H content-type:application/json "$@"';
    return JSON.parse(
      await this.machine.shell(curl, openSearchUrl + path, ...(body ? ['-d', JSON.stringify(body)] : [])),
    );
  }

  async remove(): Promise<void> {
    await this.machine.run(['sh', '-c', 'kill -9 $(cat "$0/pid")', this.folder]);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
