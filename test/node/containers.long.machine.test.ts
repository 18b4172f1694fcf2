import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { buildImage, busyboxFiles } from '@orrery/container-runtime';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { retried, TestMachine } from '../support/test-machine.ts';

jest.setTimeout(240_000);

const machine = new TestMachine();
const home = dirname(machine.data);
const registry = '127.0.0.1:5000';
const kubelet = '/api/v1/nodes/node-1/proxy';
let untouched: string;
let registryProcess: number | undefined;

function write(path: string, content: string | Uint8Array, mode = 0o644): string {
  const file = join(home, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content, { mode });
  return file;
}

/** Lays an image out as a registry's paths, and answers its digest. */
async function publish(name: string): Promise<string> {
  const archive = write('image.tar', buildImage({ reference: name, files: await busyboxFiles(), env: { name } }));
  return machine.shell(
    `mkdir -p "$2/manifests"; cd "$2"; tar xf "$1"
    for blob in blobs/sha256/*; do mv $blob blobs/sha256:$(basename $blob); done
    digest=$(grep -oE 'sha256:[a-f0-9]+' index.json); cp blobs/$digest manifests/; cp blobs/$digest manifests/1; echo $digest`,
    archive,
    join(home, 'registry/v2', name),
  );
}

function pod(name: string, container: object = {}, spec: object = {}) {
  const containers = [{ name: 'main', image: 'orrery.local/hello:1', command: ['sleep', '1000'], ...container }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { name } },
    spec: { containers, terminationGracePeriodSeconds: 0, ...spec },
  };
}

/** Resolves when what kubectl prints has the text; fails with what it prints instead. */
async function shows(text: string, ...args: string[]): Promise<void> {
  const script = `text=$1; shift; (${retried('"$@" 2>&1 | grep -qF -- "$text" || { sleep 0.3; false; }')}) || { "$@"; false; }`;
  await machine.shell(script, text, kubectlPath(), ...args);
}

async function start(draft: ReturnType<typeof pod>, status = '"running"'): Promise<void> {
  await machine.apply(draft);
  await shows(status, 'get', 'pod', draft.metadata.name, '-o', 'jsonpath={.status.containerStatuses}');
}

beforeAll(async () => {
  await machine.start();
  // The mount point for pods in user namespaces stays in /run.
  await machine.shell('mount -t tmpfs tmpfs /run');
  untouched = await machine.state();
  const apiVersion = 'credentialprovider.kubelet.k8s.io/v1';
  const auth = { [registry]: { username: 'me', password: 'secret' } };
  write(
    'provider',
    `#!/bin/sh\ncat >/dev/null; echo '${JSON.stringify({ kind: 'CredentialProviderResponse', apiVersion, cacheKeyType: 'Image', auth })}'`,
    0o755,
  );
  const providers = [
    { name: 'provider', apiVersion, matchImages: [`${registry}/provided`], defaultCacheDuration: '1m' },
  ];
  const marking = write('marking', '#!/bin/sh\necho "$@" >>"$0.calls"; exec runc "$@"', 0o755);
  write('the data/container-runtime.json', JSON.stringify({ handlers: { marking } }));
  const configuration = {
    apiVersion: 'kubelet.config.k8s.io/v1beta1',
    kind: 'KubeletConfiguration',
    containerLogMaxSize: '2Ki',
    containerLogMaxFiles: 3,
    containerLogMonitorInterval: '1s',
    imageCredentialProviderConfig: write(
      'providers.json',
      JSON.stringify({ kind: 'CredentialProviderConfig', providers }),
    ),
    imageCredentialProviderBinDir: home,
  };
  await machine.up('--host-paths=host', '--kubelet-config', write('kubelet.json', JSON.stringify(configuration)));
  const users = write('registry/users', '/v2:me:secret\n');
  registryProcess = Number(
    await machine.shell(
      'busybox httpd -f -p "$1" -c "$2" -h "$3" >/dev/null 2>&1 & echo $!',
      registry,
      users,
      dirname(users),
    ),
  );
  await shows('default', 'get', 'serviceaccounts', '-o', 'name');
});
afterAll(async () => {
  if (registryProcess) process.kill(registryProcess);
  try {
    await machine.orrery('down');
    // Whichever tests have run, nothing of them is left on the host.
    expect(await machine.state()).toBe(untouched);
  } finally {
    await machine.remove();
  }
});

describe('a real container [ordered]', () => {
  it('is confined by the seccomp profile that it names', async () => {
    const syscalls = [{ names: ['mkdir', 'mkdirat'], action: 'SCMP_ACT_ERRNO' }];
    write('the data/nodes/node-1/pods/seccomp/own.json', JSON.stringify({ defaultAction: 'SCMP_ACT_ALLOW', syscalls }));
    const using = (type: string, localhostProfile?: string) => ({
      securityContext: { seccompProfile: { type, localhostProfile } },
    });
    const tries = 'mkdir /made && echo folder; unshare -U true && echo namespace; true';
    await start(pod('usual', using('RuntimeDefault')));
    expect(await machine.inPod('usual', tries)).toBe('folder');
    await start(pod('own', using('Localhost', 'own.json')));
    expect(await machine.inPod('own', tries)).toBe('namespace');
    await start(pod('lost', using('Localhost', 'lost.json')), 'cannot load seccomp profile');
  });

  it('is root in a user namespace, with its files and volumes, and a stranger on the machine [long]', async () => {
    const shared = dirname(write('shared/before', ''));
    const volumes = [{ name: 'shared', hostPath: { path: shared } }];
    const container = {
      volumeMounts: [{ name: 'shared', mountPath: '/shared' }],
      securityContext: { procMount: 'Unmasked' },
    };
    await start(pod('mapped', container, { hostUsers: false, volumes }));
    await start(pod('neighbour', {}, { hostUsers: false, shareProcessNamespace: true }));
    const owners = 'touch /shared/after /etc/new; stat -c %u /shared/* /bin/busybox /etc/hosts /etc/new | sort -u';
    expect(await machine.inPod('mapped', owners)).toBe('0');
    expect(statSync(join(shared, 'after')).uid).toBe(0);
    const facts = 'echo $(cat /proc/self/uid_map) $(grep -c " /proc/sys " /proc/mounts)';
    expect(await machine.inPod('mapped', facts)).toBe('0 1549729792 65536 0');
    expect(await machine.inPod('neighbour', facts)).toBe('0 1549795328 65536 1');
  });

  it('sees the processes of a pod that shares them, and ends with its first one [long]', async () => {
    const command = ['sh', '-c', 'sleep 1000 & grep -q pause /proc/1/cmdline && exit 7'];
    await start(pod('sharing', { command }, { shareProcessNamespace: true, restartPolicy: 'Never' }), '"exitCode":7');
  });

  it('has its groups, and low ports without being root', async () => {
    const securityContext = {
      runAsUser: 5,
      runAsGroup: 6,
      supplementalGroups: [7],
      supplementalGroupsPolicy: 'Strict',
    };
    await start(pod('user', {}, { securityContext }));
    expect(await machine.inPod('user', 'httpd -p 80; id -G')).toBe('6 7');
    await start(pod('group', { securityContext: { runAsGroup: 6 } }));
    expect(await machine.inPod('group', 'id -g')).toBe('6');
  });

  it('is run by the program that its runtime class names [long]', async () => {
    await machine.apply({
      apiVersion: 'node.k8s.io/v1',
      kind: 'RuntimeClass',
      metadata: { name: 'marking' },
      handler: 'marking',
    });
    await start(pod('marked', {}, { runtimeClassName: 'marking' }));
    await machine.inPod('marked', 'true');
    expect(await machine.shell('cat "$HOME/marking.calls"')).toMatch(/ run --keep .* exec /s);
  });

  it('has its log rotated, of which a follower misses nothing [long]', async () => {
    await start(pod('chatty', { command: ['sh', '-c', 'while :; do seq $((n+1)) $((n=n+50)); sleep 0.2; done'] }));
    const numbers = (await machine.kubectl('logs', '-f', '--limit-bytes=6000', 'chatty'))
      .split('\n')
      .slice(0, -1)
      .map(Number);
    expect(numbers).toEqual(numbers.map((_, at) => (numbers[0] ?? 0) + at));
    const logs = join(machine.data, 'nodes/node-1/logs');
    const folder = readdirSync(logs).find((name) => name.includes('chatty'));
    await shows('.gz"', 'get', '--raw', `${kubelet}/logs/pods/${folder}/main/`);
    expect(readdirSync(join(logs, `${folder}/main`)).length).toBeLessThanOrEqual(4);
    await machine.kubectl('delete', 'pod', 'chatty');
  });

  it("is listed and commanded through the kubelet's API, by POST only", async () => {
    await shows('"name":"user"', 'get', '--raw', `${kubelet}/runningpods/`);
    const run = `${kubelet}/run/default/user/main?cmd=id+-u`;
    expect(await machine.kubectl('create', '--raw', run, '-f', '/dev/null')).toBe('5');
    await expect(machine.kubectl('get', '--raw', run)).rejects.toThrow('MethodNotAllowed');
    await machine.shell('ln -s "$HOME/provider" "$1/nodes/node-1/logs/outside"', machine.data);
    await expect(machine.kubectl('get', '--raw', `${kubelet}/logs/pods/outside`)).rejects.toThrow('NotFound');
  });
});

describe('a private image', () => {
  it('is for pods with a pull secret, also once it is on the node', async () => {
    const image = `${registry}/private@${await publish('private')}`;
    for (const name of ['wrong', 'secret'])
      await machine.kubectl(
        'create',
        'secret',
        'docker-registry',
        name,
        `--docker-server=${registry}`,
        '--docker-username=me',
        `--docker-password=${name}`,
      );
    await start(
      pod('entitled', { image }, { imagePullSecrets: ['missing', 'wrong', 'secret'].map((name) => ({ name })) }),
    );
    await shows('Unable to retrieve some image pull secrets (missing)', 'get', 'events');
    await start(pod('stranger', { image, imagePullPolicy: 'IfNotPresent' }), 'pull access denied');
  });

  it("is for all pods where the node's credential provider knows a login [long]", async () => {
    await publish('provided');
    await start(pod('provided', { image: `${registry}/provided:1` }));
  });
});

describe('the metrics API [long]', () => {
  it('serves kubectl top and the autoscaler', async () => {
    const { metadata, spec } = pod('busy', {
      command: ['sh', '-c', 'while :; do :; done'],
      resources: { limits: { cpu: '100m', memory: '32Mi' } },
    });
    const target = { apiVersion: 'apps/v1', kind: 'Deployment' };
    await machine.apply({
      ...target,
      metadata,
      spec: { selector: { matchLabels: metadata.labels }, template: { metadata, spec } },
    });
    await machine.kubectl('rollout', 'status', 'deployment/busy');
    await shows('busy-', 'top', 'pods', '-l', 'name=busy');
    expect(await machine.kubectl('top', 'pods', '-l', 'name=busy', '--no-headers')).toMatch(
      /^busy-\S+ +[1-9]\d*m +\d+Mi$/,
    );
    expect(await machine.kubectl('top', 'node', 'node-1')).toMatch(/node-1 +[1-9]\d*m/);
    const summary = JSON.parse(await machine.kubectl('get', '--raw', '/api/v1/nodes/node-1/proxy/stats/summary'));
    expect(summary.node.systemContainers).toMatchObject([{ name: 'kubelet' }, { name: 'runtime' }, { name: 'pods' }]);
    expect(await machine.kubectl('get', 'podmetrics', '-l', 'name=busy')).toMatch(/CPU +MEMORY +WINDOW\nbusy-/);
    await expect(machine.kubectl('get', 'podmetrics', 'none')).rejects.toThrow('"default/none" not found');
    const metrics = [
      { type: 'Resource', resource: { name: 'memory', target: { type: 'AverageValue', averageValue: '1Ki' } } },
    ];
    await machine.apply({
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata,
      spec: { scaleTargetRef: { ...target, name: 'busy' }, maxReplicas: 2, metrics },
    });
    await shows('2/2', 'get', 'deployment', 'busy');
  });

  it("gives way to a user's own server, and comes back when that goes", async () => {
    const name = 'v1beta1.metrics.k8s.io';
    const spec = { service: { namespace: 'kube-system', name: 'metrics-server' }, insecureSkipTLSVerify: true };
    await machine.apply({ apiVersion: 'apiregistration.k8s.io/v1', kind: 'APIService', metadata: { name }, spec });
    await shows('ServiceNotFound', 'get', 'apiservice', name);
    await machine.kubectl('delete', 'apiservice', name, '--wait=false');
    await shows('node-1', 'top', 'nodes');
  });
});
