import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { defaultKubernetesVersion, kubernetesVersions, type ReleaseChoice } from '@orrery/api/basics';
import { decodeText } from '@orrery/runtime';

/** A warning if the nearest `go.mod` is built for a later Kubernetes than its tests will get. */
export function newerLibrariesWarning(directory: string, choice: ReleaseChoice): string | undefined {
  const file = join(directory, 'go.mod');
  if (!existsSync(file))
    return dirname(directory) === directory ? undefined : newerLibrariesWarning(dirname(directory), choice);
  const text = decodeText(readFileSync(file)).replace(/\/\/.*/g, '');
  // A replacement decides over the requirement.
  const [, minor] = /=>\s*k8s\.io\/api\s+v0\.(\d+)/.exec(text) ?? /\sk8s\.io\/api\s+v0\.(\d+)/.exec(text) ?? [];
  const served = choice.kubernetesVersion ?? defaultKubernetesVersion;
  if (!(Number(minor) > Number(served.split('.')[1]))) return undefined;
  const advice = kubernetesVersions.some((one) => one === `1.${minor}`)
    ? `; --kubernetes-version 1.${minor} matches it`
    : '';
  return `go.mod has the API of Kubernetes 1.${minor}, but the tests get ${served}, which drops newer fields${advice}`;
}
