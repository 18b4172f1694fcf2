import { spawnSync } from 'node:child_process';
import { UsageError } from '@orrery/cluster/basics';
import { localRegistry } from '../plan/components.ts';

/** Copies images of an OCI layout to a registry, with their digests. skopeo knows the logins of Docker and Podman, and which layers are there already. */
export function pushImages(
  layout: string,
  references: readonly string[],
  registry: string,
  report: (text: string) => void,
): void {
  const isLoopback = /^(localhost|127(\.\d+){3}|\[::1\])([:/]|$)/.test(registry);
  for (const reference of references) {
    const target = registry + reference.slice(localRegistry.length);
    const flags = ['--quiet', '--preserve-digests', ...(isLoopback ? ['--dest-tls-verify=false'] : [])];
    const { error, status } = spawnSync(
      'skopeo',
      ['copy', ...flags, `oci:${layout}:${reference}`, `docker://${target}`],
      {
        stdio: 'inherit',
      },
    );
    if (error)
      throw new UsageError('--push needs skopeo; on Debian and Ubuntu: apt-get install skopeo', { cause: error });
    if (status !== 0) throw new UsageError(`${target} was not pushed`);
    report(`pushed ${target}`);
  }
}
