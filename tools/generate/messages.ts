/** Generates the message code of `libs/proto` from `proto/`. */
import { execSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

process.chdir(join(dirname(fileURLToPath(import.meta.url)), '..', '..'));
process.env.BUF_CACHE_DIR ??= resolve('node_modules/.cache/buf');
rmSync('libs/proto/src/generated', { recursive: true, force: true });
for (const part of ['orrery', 'cri', 'etcd', 'plugins', 'otlp']) {
  // Through a shell: on Windows the command is `buf.cmd`.
  execSync(`${join('node_modules', '.bin', 'buf')} generate --template tools/generate/buf.gen.${part}.yaml`, {
    stdio: 'inherit',
  });
}
