/**
 * @needs kubectl, slirp4netns, newuidmap, setpriv
 * @ordered
 */

import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import type { Event, Pod } from '@orrery/api/objects';
import { writeTar } from '@orrery/runtime/tar';
import { repetitions, share } from '../../../tools/test/variations.ts';
import { eventually } from '../../support/eventually.ts';
import { kubectlPath } from '../../support/kubectl-versions.ts';
import { succeeded } from '../../support/orrery-command.ts';
import { retried } from '../../support/test-machine.ts';
import { oneTimeContainers, podObjects, podShapes, probeTimeoutSeconds } from './generated-pods.ts';
import { busybox, RootlessMachine } from './rootless-machine.ts';

jest.setTimeout(300_000);

const seed = Number(process.env.ORRERY_TEST_SEED ?? 1);
const pods = (await podShapes(seed, repetitions(2, 5))).map((shape, at) => ({ name: `pod-${at}`, shape }));
const modes = share([['--bus=memory'], ['--processes'], ['--bus=memory', '--nodes=2']], 1);

/** With the file ~/slow, the next copy takes longer than a probe waits. */
class SlowDiskMachine extends RootlessMachine {
  override async start(): Promise<void> {
    await super.start();
    const script = `#!/bin/sh\nif rm "${this.folder}/slow" 2>/dev/null; then sleep ${probeTimeoutSeconds + 2}; fi\nexec /bin/cp "$@"`;
    await this.shell('mkdir bin; echo "$1" > bin/cp; chmod +x bin/cp', script);
  }

  override get environment(): NodeJS.ProcessEnv {
    return { ...super.environment, PATH: `${this.folder}/bin:${process.env.PATH}` };
  }
}

describe.each(modes.map((flags) => [flags.join(' '), flags] as const))(
  `the pods of seed ${seed} with %s [ordered]`,
  (_, flags) => {
    const machine = new SlowDiskMachine();
    const items = async <T = Pod>(kinds: string, ...more: string[]): Promise<T[]> =>
      JSON.parse(await machine.kubectl('get', kinds, '-o=json', ...more)).items;
    const inAll = (script: string, ...more: string[]) =>
      Promise.all(pods.map(({ name }) => machine.kubectl(...more, 'exec', name, '-c=main', '--', 'sh', '-ec', script)));
    const allServe = () =>
      eventually('the containers are ready or done', async () =>
        (await items('pods')).every(
          ({ status }) =>
            status.containerStatuses &&
            [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])].every(
              ({ ready, state }) => ready || state?.terminated?.exitCode === 0,
            ),
        ),
      );
    let saved: unknown;

    /** What a restore has to bring back. */
    async function state(...more: string[]) {
      const finished = (await items('pods', ...more)).flatMap(({ metadata, status }) =>
        [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])]
          .filter(({ state }) => state?.terminated)
          .map((container) => ({ pod: metadata.name, ...container })),
      );
      return {
        files: await inAll(
          `grep -r . /rw | sort; stat -c '%n %u:%g %a' /rw/* /rw/*/*; cat /ro/*/key 2>/dev/null || :`,
          ...more,
        ),
        addresses: await inAll('hostname -i', ...more),
        finished,
        logs: await Promise.all(finished.map(({ pod, name }) => machine.kubectl(...more, 'logs', pod, '-c', name))),
      };
    }

    beforeAll(async () => {
      await machine.start();
      machine.registry.addImage('moving', [writeTar(busybox())]);
      await machine.up(...flags);
      const template = { spec: machine.pod('', 'echo the job has run', { restartPolicy: 'Never' }).spec };
      await machine.apply(...pods.flatMap(({ name, shape }) => podObjects(name, shape, machine.image())), {
        apiVersion: 'batch/v1',
        kind: 'Job',
        metadata: { name: 'job' },
        spec: { template },
      });
      await machine.kubectl('wait', 'job/job', '--for=condition=Complete', '--timeout=90s');
      await allServe();
      await inAll('for dir in /rw/*; do echo saved > $dir/note; chown 999:998 $dir/note; chmod 640 $dir/note; done');
    });
    afterAll(() => machine.remove());

    it('have run what runs once in each writable volume', async () => {
      const runs = pods.map(({ shape }) => shape.writable.flatMap(() => oneTimeContainers(shape)).join('\n'));
      expect(await inAll('cat /rw/*/runs 2>/dev/null || :')).toEqual(runs);
      saved = await state();
      expect(saved).toMatchObject({ logs: expect.arrayContaining(['the job has run', 'init-2 has run']) });
    });

    it('notice a slow save only as a pause, and so do an exec, a port forward and a watch', async () => {
      const versions = async () =>
        (await items('pods,endpointslices')).map(({ metadata }) => `${metadata.name} ${metadata.resourceVersion}`);
      const warnings = async () =>
        (await items<Event>('events', '--field-selector=type=Warning')).map(
          ({ message, count }) => `${count} ${message}`,
        );
      await machine.orrery('settle');
      const before = [await versions(), await warnings()];

      const output = await machine.shell(
        `trap 'kill $(jobs -p)' EXIT
      mkfifo input; exec 3<> input
      "$1" exec -i pod-0 -c main -- cat <&3 > exec.log &
      "$1" port-forward pod/pod-0 8080:80 > /dev/null &
      "$1" get configmaps --watch -o name > watch.log &
      echo before >&3; ${retried('grep -q before exec.log && grep -q pod-0 watch.log && curl -fso /dev/null localhost:8080')}
      touch slow; orrery snapshot save seeded --volumes --data "$2" > /dev/null 2>&1; [ ! -e slow ]
      curl -fsS localhost:8080
      "$1" create configmap after; echo after >&3; ${retried('grep -q after exec.log && grep -q after watch.log')}`,
        kubectlPath(),
        machine.data,
      );

      expect(output).toBe('pod-0\nconfigmap/after created');
      expect([await versions(), await warnings()]).toEqual(before);
    });

    it('are restored as they were saved, and their Services respond to the first request', async () => {
      await inAll('for dir in /rw/*; do rm -f $dir/runs; echo damaged | tee $dir/note $dir/later; done');
      await machine.kubectl('delete', 'job/job', `pod/${pods.at(-1)?.name}`, '--wait=false');

      const { stderr } = await machine.orrery('snapshot', 'restore', 'seeded');

      // A pod with a finished container is not Ready.
      const served = pods.filter(({ shape }) => shape.restartPolicy === 'Always').map(({ name }) => name);
      const fetchAll = `for name in ${served.join(' ')}; do wget -qO- $name; done`;
      expect(await machine.kubectl('exec', 'pod-0', '-c=main', '--', 'sh', '-ec', fetchAll)).toBe(served.join('\n'));
      const repeated = pods
        .filter(({ name }) => !served.includes(name))
        .map(({ name }) => `main in pod default/${name}`);
      expect(stderr.split('\n').filter((line) => line && !line.includes('is waiting for'))).toEqual(
        repeated.slice(0, 1).map((text) => expect.stringContaining(`starts them again: ${text}`)),
      );
      expect(await state()).toEqual(saved);
    });

    it('stay so when their kubelet restarts', async () => {
      for (const verb of flags.includes('--processes') ? ['kill'] : ['stop', 'start'])
        succeeded(await machine.orrery(verb, 'kubelet-node-1'));
      await eventually('the kubelet is back', async () => (await inAll('true')).length > 0);
      await machine.orrery('settle');
      expect(await state()).toEqual(saved);
    });

    it('are no longer frozen or unattended after a save that failed', async () => {
      const outcome = await machine.shell(
        'touch slow; orrery snapshot save late --volumes --timeout 1s --data "$1" 2>&1 || :',
        machine.data,
      );
      expect(outcome).toContain('timed out');
      await machine.apply(machine.pod('later', 'exec sleep 600'));
      await machine.ready('later');
      expect(await state()).toEqual(saved);
    });

    it('are the same in a fork', async () => {
      const { kubeconfig } = JSON.parse(
        succeeded(await machine.orrery('fork', 'copy', '--volumes', '--snapshot=seeded', '--json')),
      );
      expect(await state('--kubeconfig', kubeconfig)).toEqual(saved);
      await machine.shell('orrery down copy --remove');
    });

    it('run their init containers again after a reboot, as upstream does', async () => {
      succeeded(await machine.orrery('down'));
      await machine.up();
      const runs = () =>
        machine.kubectl(
          'exec',
          'pod-0',
          '-c=main',
          '--',
          'sh',
          '-c',
          'echo $(cat /rw/disk/runs) + $(cat /rw/memory/runs)',
        );
      await eventually(
        'the init containers have run',
        async () => (await runs()) === 'init-0 init-2 init-0 init-2 + init-0 init-2',
      );
    });

    describe('beside a pod whose tag has moved', () => {
      const field = (path: string) => machine.kubectl('get', 'pod/slow', `-o=jsonpath={${path}}`);
      const initialDelaySeconds = 5;

      it('a restore names the tag, and an init container that sets up the network runs again', async () => {
        await machine.kubectl('delete', 'pods', '--all', '--force');
        const mesh = {
          name: 'mesh',
          image: machine.image(),
          command: ['ip', 'address', 'add', '192.0.2.9/32', 'dev', 'lo'],
          securityContext: { capabilities: { add: ['NET_ADMIN'] } },
        };
        const readinessProbe = {
          exec: { command: ['true'] },
          initialDelaySeconds,
          periodSeconds: 1,
          timeoutSeconds: 20,
        };
        const script = 'until [ -e /tmp/crash ]; do sleep 0.1; done; exit 1';
        const main = { image: machine.image('moving'), imagePullPolicy: 'Always', readinessProbe };
        await machine.apply(machine.pod('slow', script, { initContainers: [mesh] }, main));
        await machine.ready('slow');
        const save = await machine.orrery('snapshot', 'save', 'tagged', '--volumes');
        machine.registry.addImage('moving', [writeTar(busybox())]);

        const { stdout, stderr } = await machine.orrery('snapshot', 'restore', 'tagged', '--json');

        expect(save.stderr).toMatch(/run again after a restore.*: mesh in pod default\/slow$/m);
        expect(stderr).toMatch(new RegExp(`mean other images.*: ${machine.image('moving')}$`, 'm'));
        // Released clients raise warnings.
        expect(JSON.parse(stdout)).not.toHaveProperty('warnings');
        expect(JSON.parse(stdout).notices).toEqual([
          expect.stringContaining('mesh'),
          expect.stringContaining('moving'),
        ]);
        expect(await machine.inPod('slow', 'ip address show lo')).toContain('192.0.2.9');
      });

      it('a later restart waits for the initial delay of its probe', async () => {
        await machine.inPod('slow', 'touch /tmp/crash');
        await machine.kubectl(
          'wait',
          'pod/slow',
          '--for=jsonpath={.status.containerStatuses[0].restartCount}=2',
          '--timeout=60s',
        );
        await machine.ready('slow');
        const readyAt = await field('.status.conditions[?(@.type=="Ready")].lastTransitionTime');
        expect(Date.parse(readyAt) - Date.parse(await field('..running.startedAt'))).toBeGreaterThanOrEqual(
          (initialDelaySeconds - 1) * 1000,
        );
      });
    });
  },
);
