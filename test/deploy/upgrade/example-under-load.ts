import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { repository, succeeded } from '../../support/orrery-command.ts';
import { retried, type TestMachine } from '../../support/test-machine.ts';
import type { LoadReport } from './load.fixture.ts';

/** The version whose `orrery` command is `program` runs its own example. Answers the URL of the example's Service. */
export async function exampleCluster(machine: TestMachine, program: string, ...flags: string[]): Promise<string> {
  succeeded(
    await machine.run([process.execPath, program, 'up', '--data', machine.data, '--containers=runc', ...flags]),
  );
  await machine.kubectl('apply', '-f', join(dirname(program), '../../../k8s-manifests/examples/hello.yaml'));
  await machine.kubectl('rollout', 'status', 'deployment/hello');
  const url = await machine.kubectl(
    'get',
    'service/hello',
    '-o=jsonpath=http://{.spec.clusterIP}:{.spec.ports[0].port}',
  );
  await machine.fetch(url);
  return url;
}

/** Each container of the example: its id, its restarts, and when its first process began. */
export async function containers(machine: TestMachine): Promise<string[]> {
  const fields =
    '{.metadata.name} {.status.containerStatuses[0].containerID} {.status.containerStatuses[0].restartCount}';
  const lines = await machine.kubectl(
    'get',
    'pods',
    '-l=app=hello',
    `-o=jsonpath={range .items[*]}${fields}{"\\n"}{end}`,
  );
  const begun = (line: string) => machine.inPod(line.split(' ')[0] ?? '', 'cut -d" " -f22 /proc/1/stat');
  return Promise.all(lines.split('\n').map(async (line) => `${line} ${await begun(line)}`));
}

export async function underLoad(machine: TestMachine, url: string, during: () => Promise<void>): Promise<LoadReport> {
  const stopFile = join(dirname(machine.data), 'stop');
  const program = [
    process.execPath,
    `--import=${join(repository, 'tools/typescript/register.mjs')}`,
    join(repository, 'test/deploy/upgrade/load.fixture.ts'),
  ];
  const load = machine.run([...program, join(machine.data, 'kubeconfig'), url, stopFile]);
  await machine.shell(retried('[ -e "$1.begun" ]'), stopFile);
  await during().finally(() => writeFileSync(stopFile, ''));
  return JSON.parse(succeeded(await load));
}
