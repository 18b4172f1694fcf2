import { type EngineFacts, rootlessObstacle } from '@orrery/cluster/basics';
import { dockerDisk } from '../../data-directory/docker-disk.ts';

/** A cluster in one process needs about half of this, and the engine and the pods need the rest. */
const memoryMin = 900 * 2 ** 20;

const moreMemory = 'give it more, in Docker Desktop under Settings, Resources';

/** The engine pulls images itself, with the CAs of its own host. */
export const untrustedByEngine = [
  /x509: certificate (is not trusted|signed by unknown authority)/,
  "the engine does not trust the registry's certificate; behind a proxy that inspects TLS, add the proxy's CA to the system's trust store, and restart the engine",
] as const;

/** The error output of a `docker` command as a message, with the cure where one is known. */
export function engineProblem(stderr: string, platform: NodeJS.Platform): string {
  const said = stderr.replace(/^(docker: |ERROR: |Error: |Error response from daemon: )+/, '').split('\n')[0];
  if (/permission denied while trying to connect/i.test(stderr))
    return `you may not use the Docker engine; join the docker group with sudo usermod -aG docker $USER, and log in again (${said})`;
  if (/cannot connect to the docker daemon|error during connect|failed to connect to the docker API/i.test(stderr)) {
    const cure = platform === 'linux' ? 'start it with sudo systemctl start docker' : 'start Docker Desktop';
    return `the Docker engine is not running; ${cure}, or check DOCKER_HOST and docker context (${said})`;
  }
  if (/cannot connect to podman/i.test(stderr))
    return `Podman is not running; start it with podman machine start (${said})`;
  // Behind Docker's client, only this shows that the engine is Podman.
  if (/device cgroup rules are not supported in rootless mode/.test(stderr))
    return rootlessObstacle({ product: 'Podman', isRootless: true, hasCgroups: true }) ?? stderr;
  if (untrustedByEngine[0].test(stderr)) return `${untrustedByEngine[1]} (${said})`;
  if (/no space left on device/i.test(stderr))
    return `the Docker engine's disk is full; docker system df shows what fills it (${said})`;
  return `docker failed: ${stderr}`;
}

/** Why no cluster can run on this engine; `undefined` if one can. */
export function engineObstacle(facts: EngineFacts): string | undefined {
  const { os, memoryBytes } = facts;
  if (os !== 'linux') return `the Docker engine runs ${os} containers; switch it to Linux containers`;
  if (memoryBytes >= memoryMin) return rootlessObstacle(facts);
  return `the Docker engine has ${Math.round(memoryBytes / 2 ** 20)} MiB of memory, and a cluster needs 1 GiB; ${moreMemory}`;
}

/** A message from the cluster's container, where the system's words do not say which disk is full. */
export function namingDockerDisk(message: string): string {
  return message.replace(/(no space left on) device/gi, `$1 ${dockerDisk}`);
}

export const outOfMemory = `the Docker engine ran out of memory; ${moreMemory}, or stop other containers`;
