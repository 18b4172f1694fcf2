import { expect, it } from '@jest/globals';
import type { Container, ContainerState, Pod, PodSpec } from '@orrery/api/objects';
import { testContainer, testPod } from '../pod-lifecycle/test-pod.fixture.ts';
import { finishedContainers, restartedContainers } from './saved-containers.ts';

const running = { running: {} };
const exited = (exitCode: number) => ({ terminated: { exitCode } });
const volumes = [
  { name: 'data', emptyDir: {} },
  { name: 'inline', csi: { driver: 'example.org' } },
];
const writes = (name: string) => ({ volumeMounts: [{ name, mountPath: '/v' }] });

function savedPod(
  init: Partial<Container>,
  states: [ContainerState, ContainerState],
  spec: Partial<PodSpec> = {},
): Pod {
  const status = (name: string, state: ContainerState) => [
    { name, state, containerID: `orrery://${name}`, image: '', imageID: '', ready: true, restartCount: 0 },
  ];
  return {
    ...testPod({ initContainers: [testContainer('init', init)], volumes, ...spec }),
    status: {
      phase: 'Running',
      initContainerStatuses: status('init', states[0]),
      containerStatuses: status('web', states[1]),
    },
  };
}

it.each<[string, Pod, string[], string[]]>([
  ['a finished init container', savedPod({}, [exited(0), running]), ['init'], []],
  ['a failed init container', savedPod({}, [exited(1), {}]), [], []],
  ['a running init container', savedPod({}, [running, {}]), [], ['init running']],
  ['a sidecar between two runs', savedPod({ restartPolicy: 'Always' }, [exited(0), running]), [], []],
  ['a server between two runs', savedPod({}, [exited(0), exited(0)]), ['init'], []],
  ['a finished task', savedPod({}, [exited(0), exited(0)], { restartPolicy: 'OnFailure' }), ['init', 'web'], []],
  ['a running task', savedPod({}, [exited(0), running], { restartPolicy: 'Never' }), ['init'], ['web running']],
  [
    'an init container with NET_ADMIN',
    savedPod({ securityContext: { capabilities: { add: ['NET_ADMIN'] } }, ...writes('data') }, [exited(0), running]),
    [],
    ['init unsaved'],
  ],
  [
    'a privileged init container without volumes',
    savedPod({ securityContext: { privileged: true } }, [exited(0), running]),
    [],
    ['init unsaved'],
  ],
  [
    'a privileged init container that fills a volume',
    savedPod({ securityContext: { privileged: true }, ...writes('data') }, [exited(0), running]),
    ['init'],
    [],
  ],
  [
    'an init container that fills an inline CSI volume',
    savedPod(writes('inline'), [exited(0), running]),
    [],
    ['init unsaved'],
  ],
])('a restore of %s skips and repeats the right containers', (_, pod, skipped, repeated) => {
  expect(finishedContainers(pod)).toEqual(skipped);
  expect(restartedContainers(pod).map(({ name, reason }) => `${name} ${reason}`)).toEqual(repeated);
});
