/** Runs in the guest. Each line from the host is a shell script in JSON; each line back is how it ended. Ends when the host is gone. */
import { spawnSync } from 'node:child_process';
import { createReadStream, openSync, readdirSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

const port = openSync(`/dev/${readdirSync('/sys/class/virtio-ports')[0]}`, 'r+');

for await (const line of createInterface({ input: createReadStream('', { fd: port }) })) {
  const { script, ...options } = JSON.parse(line);
  const { status, stdout, stderr, error } = spawnSync('sh', ['-ec', script], { ...options, encoding: 'utf8' });
  const outcome = { exitCode: status ?? 1, stdout: stdout ?? '', stderr: `${stderr ?? ''}${error?.message ?? ''}` };
  writeFileSync(port, `${JSON.stringify(outcome)}\n`);
}
