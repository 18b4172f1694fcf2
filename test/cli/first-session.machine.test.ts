/** @ordered */
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { CronJob, Job } from '@orrery/api';
import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { formatTime, SystemTimers } from '@orrery/runtime';
import { claim, claimed, podWith } from '../node/volumes/volume-objects.ts';
import { mastersRequest } from '../support/certificate-requests.fixture.ts';
import { type Kubectl, kubectlVersions, triedKubectls } from '../support/kubectl-versions.ts';
import { CommandLineCluster, run, succeeded } from '../support/orrery-command.ts';

const example = 'k8s-manifests/examples/hello.yaml';

/** The tutorial's session with real containers, typed with the newest kubectl, and in the long tests with the oldest too. */
const cluster = new CommandLineCluster();

describe('the first session, with real containers', () => {
  beforeAll(async () => {
    await cluster.up('--containers', 'runc', '--nodes', '3');
  }, 120_000);
  afterAll(() => cluster.remove(), 120_000);

  const versions = kubectlVersions();

  it('has kubectl in at least two versions to try', () => {
    expect(versions.length).toBeGreaterThanOrEqual(2);
  });

  describe.each(triedKubectls())('with $label', ({ path }: Kubectl) => {
    const kubectl = async (...args: string[]): Promise<string> => succeeded(await cluster.kubectl(path, ...args));
    /** Without those that are on their way out: they may be gone when they are asked for. */
    const podNames = async (): Promise<string[]> => {
      const name = '{{if not .metadata.deletionTimestamp}}{{.metadata.name}} {{end}}';
      const running = ['-l', 'app=hello', '--field-selector=status.phase=Running'];
      const names = await kubectl('get', 'pods', ...running, '-o', `go-template={{range .items}}${name}{{end}}`);
      return names.split(' ').filter(Boolean);
    };
    let address = '';
    let ingress = '';
    const curl = async (host = address): Promise<string> =>
      succeeded(await run('curl', ['--silent', '--show-error', '--fail', '--max-time', '5', `http://${host}/`]));

    /** The first answer of that version; old pods may answer a little longer than a rollout lasts. */
    const answerOf = async (version: string): Promise<string> => {
      let answer = await curl();
      for (let request = 0; request < 200 && !answer.includes(`(${version})`); request += 1) answer = await curl();
      return answer;
    };

    it('sees the cluster', async () => {
      expect(await kubectl('version')).toMatch(/v?1\.38|Minor:"38"/);
      expect(await kubectl('get', 'nodes', '-o', 'wide')).toMatch(/node-1 +Ready .*node-2 +Ready .*node-3 +Ready /s);
      expect(await kubectl('get', '--raw', '/readyz')).toContain('ok');
    });

    it('applies the example and waits for it', async () => {
      const applied = await kubectl('apply', '-f', example);
      expect(applied).toContain('deployment.apps/hello created');
      expect(await kubectl('rollout', 'status', 'deployment/hello', '--timeout=60s')).toContain(
        'successfully rolled out',
      );
      const listed = await kubectl('get', 'deploy,rs,pods,svc,endpointslices', '-o', 'wide');
      expect(listed).toMatch(/deployment.apps\/hello +3\/3 +3 +3/);
      address = await kubectl('get', 'service', 'hello', '-o', 'jsonpath={.spec.clusterIP}');
    });

    it('is answered by all three pods at the cluster IP', async () => {
      const expected = (await podNames()).sort();
      expect(expected).toHaveLength(3);
      const answered = new Set<string>();
      for (let request = 0; request < 100 && answered.size < 3; request += 1) {
        answered.add(/Hello from (\S+) \(hello:1\)/.exec(await curl())?.[1] ?? 'nobody');
      }
      expect([...answered].sort()).toEqual(expected);
    });

    it('is answered by name in a pod, and through the ingress on the machine', async () => {
      expect(await kubectl('exec', 'deploy/hello', '--', 'curl', '-s', 'http://hello')).toContain('(hello:1)');
      ingress = await kubectl('get', 'ingress', 'hello', '-o', 'jsonpath={..ip}');
      expect(await curl(ingress)).toContain('(hello:1)');
    });

    it('reads logs and runs commands', async () => {
      const [pod = ''] = await podNames();
      expect(await kubectl('logs', 'deploy/hello')).toContain('hello:1 listens on port 8080');
      expect(await kubectl('exec', pod, '--', 'cat', '/etc/hostname')).toBe(`${pod}\n`);
      expect(await kubectl('exec', pod, '--', 'cat', '/etc/hello/motd')).toBe('This file is a ConfigMap key.\n');
      expect(await kubectl('exec', pod, '--', 'sh', '-c', 'echo $GREETING')).toBe('Hello from\n');
      const failed = await cluster.kubectl(path, 'exec', pod, '--', 'sh', '-c', 'exit 3');
      expect(failed.exitCode).toBe(3);
      expect(failed.stderr).toContain('command terminated with exit code 3');
    });

    it('scales, and replaces a deleted pod [long]', async () => {
      await kubectl('scale', 'deploy/hello', '--replicas=5');
      await kubectl('rollout', 'status', 'deployment/hello', '--timeout=60s');
      const before = await podNames();
      expect(before).toHaveLength(5);
      await kubectl('delete', 'pod', before[0] ?? '');
      await kubectl('rollout', 'status', 'deployment/hello', '--timeout=60s');
      const after = await podNames();
      expect(after).toHaveLength(5);
      expect(after).not.toContain(before[0]);
    });

    it('rolls to another image and back, and nobody sees an error [long]', async () => {
      let rolling = true;
      const errors: string[] = [];
      let requests = 0;
      const client = (async () => {
        while (rolling) {
          requests += 1;
          await curl(requests % 2 === 0 ? address : ingress).catch((error: unknown) => errors.push(String(error)));
        }
      })();
      try {
        await kubectl('set', 'image', 'deploy/hello', 'web=orrery.local/hello:2');
        await kubectl('rollout', 'status', 'deployment/hello', '--timeout=90s');
        expect(await answerOf('hello:2')).toContain('(hello:2)');
        await kubectl('rollout', 'undo', 'deployment/hello');
        await kubectl('rollout', 'status', 'deployment/hello', '--timeout=90s');
      } finally {
        rolling = false;
        await client;
      }
      expect(await answerOf('hello:1')).toContain('(hello:1)');
      expect(errors).toEqual([]);
      expect(requests).toBeGreaterThan(10);
    });

    it('tells what happened', async () => {
      expect(await kubectl('get', 'events')).toMatch(/ScalingReplicaSet/);
      const [pod = ''] = await podNames();
      expect(await kubectl('describe', 'pod', pod)).toMatch(/Container started|Started container web/);
    });

    it('refuses a certificate that would make its holder a master', async () => {
      const manifest = JSON.stringify({
        apiVersion: 'certificates.k8s.io/v1',
        kind: 'CertificateSigningRequest',
        metadata: { name: 'masters' },
        spec: {
          signerName: 'kubernetes.io/kube-apiserver-client',
          usages: ['client auth'],
          request: Buffer.from(mastersRequest).toString('base64'),
        },
      });
      const refused = await run(path, ['create', '-f', '-'], { env: cluster.environment, input: manifest });
      expect(refused.stderr).toContain(
        'use of kubernetes.io/kube-apiserver-client signer with system:masters group is not allowed',
      );
    });

    it('takes everything away that the example made', async () => {
      await kubectl('delete', '-f', example);
      await kubectl('wait', '--for=delete', 'pod', '-l', 'app=hello', '--timeout=60s').catch(() => '');
      expect(await kubectl('get', 'all,configmaps,endpointslices', '-l', 'app=hello', '-o', 'name')).toBe('');
      expect(await kubectl('get', 'pods', '-o', 'name')).toBe('');
    });
  });

  describe('a pod', () => {
    const newest = versions.at(-1)?.path ?? '';
    const kubectl = async (...args: string[]) => succeeded(await cluster.kubectl(newest, ...args));

    /** What the script prints in the last of the objects, a pod that is deleted afterwards. */
    async function printed(script: string, ...items: { metadata: { name: string } }[]): Promise<string> {
      const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
      succeeded(await run(newest, ['create', '-f', '-'], { env: cluster.environment, input }));
      const pod = `pod/${items.at(-1)?.metadata.name}`;
      await kubectl('wait', '--for=condition=Ready', '--timeout=90s', pod);
      const output = await kubectl('exec', pod, '--', 'sh', '-ec', script);
      await kubectl('delete', pod);
      return output.trim();
    }

    it("finds an earlier pod's files on its PVC", async () => {
      await printed('echo rows > /data/table', claim('kept'), podWith('writer', claimed('kept')));
      expect(await printed('cat /data/table', podWith('reader', claimed('kept')))).toBe('rows');
    });

    it("has its memory limit and seccomp profile, and cannot empty the host's directory", async () => {
      using mine = mkdtempDisposableSync(join(tmpdir(), 'orrery-mine-'));
      writeFileSync(join(mine.path, 'file'), '');
      const pod = podWith(
        'confined',
        { hostPath: { path: mine.path, type: 'DirectoryOrCreate' } },
        { securityContext: { seccompProfile: { type: 'RuntimeDefault' } } },
        { resources: { limits: { memory: '64Mi' } } },
      );
      const limit = 'cd /sys/fs/cgroup; cat memory.max 2> /dev/null || cat memory/memory.limit_in_bytes';
      const output = await printed(`rm -f /data/*; grep Seccomp: /proc/self/status; ${limit}`, pod);
      expect(output).toBe(`Seccomp:\t2\n${64 * 1024 ** 2}`);
      expect(readdirSync(mine.path)).toEqual(['file']);
    });
  });

  describe('the other workloads [long]', () => {
    const kubectl = async (...args: string[]) => succeeded(await cluster.kubectl(versions.at(-1)?.path ?? '', ...args));
    const complete = (...job: string[]) => kubectl('wait', '--for=condition=Complete', '--timeout=60s', ...job);
    beforeAll(() => kubectl('apply', '-f', 'k8s-manifests/examples/workloads.yaml'));

    it('a StatefulSet has pods with names of their own', async () => {
      await kubectl('rollout', 'status', 'statefulset/ledger', '--timeout=60s');
      expect(await kubectl('exec', 'ledger-1', '--', 'hostname')).toBe('ledger-1\n');
    });

    it('a DaemonSet rolls to another image', async () => {
      await kubectl('set', 'image', 'daemonset/agent', 'web=orrery.local/hello:2');
      await kubectl('rollout', 'status', 'daemonset/agent', '--timeout=60s');
      const images = 'jsonpath={.items[*].status.containerStatuses[*].image}';
      expect(await kubectl('get', 'pods', '-l', 'app=agent', '-o', images)).toMatch(/^(orrery.local\/hello:2 ?){3}$/);
    });

    it('a Job tells each pod its index', async () => {
      await complete('job/count');
      const lines = (await kubectl('logs', '-l', 'job-name=count')).trim().split('\n');
      expect(lines.sort()).toEqual(['part 0', 'part 1']);
    });

    it('a CronJob runs by its schedule', async () => {
      const { signal } = new AbortController();
      const api = new HttpApiClient(readKubeconfigFile(join(cluster.data, 'kubeconfig')), new SystemTimers());
      const { resourceVersion = '' } = (await api.list(Job)).metadata;
      // A missed run is made up for at once: the test need not wait for the full hour.
      const body = { status: { lastScheduleTime: formatTime(Date.now() - 7_200_000) } };
      await api.patch(
        CronJob,
        { namespace: 'default', name: 'report' },
        { type: 'merge', body },
        { subresource: 'status' },
      );
      for await (const _ of await api.watch(CronJob, { resourceVersion, signal })) {
        if ((await kubectl('get', 'jobs', '-l', 'app=report', '-o', 'name')) !== '') break;
      }
      api.close();
      const [job = ''] = (await complete('jobs', '-l', 'app=report')).split(' ');
      expect(await kubectl('logs', job)).toBe('all is well\n');
    });
  });
});

/** Runs after the suite above, whose `afterAll` has stopped the cluster. */
describe('after orrery down', () => {
  it('nothing of the cluster is left on the machine', async () => {
    const rules = succeeded(await run('iptables-save', []));
    expect(rules).not.toMatch(/KUBE-|ORRERY-/);
    expect(succeeded(await run('ip', ['link']))).not.toMatch(/orrery/);
    expect(readFileSync('/proc/mounts', 'utf8')).not.toContain(cluster.data);
    expect(succeeded(await run('ip', ['netns', 'list']))).not.toMatch(/orrery|cni-/);
    const processes = succeeded(await run('ps', ['-eo', 'args']));
    expect(processes.split('\n').filter((line) => line.includes(cluster.data))).toEqual([]);
  });
});
