/** @needs slirp4netns, newuidmap, setpriv */
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { repository, succeeded } from '../../support/orrery-command.ts';
import { TestMachine } from '../../support/test-machine.ts';
import { webPod } from '../../support/web.fixture.ts';
import { RootlessMachine } from '../rootless/rootless-machine.ts';

jest.setTimeout(300_000);

let started: TestMachine;
afterEach(() => started.remove());

async function start<Machine extends TestMachine>(machine: Machine): Promise<Machine> {
  started = machine;
  await machine.start();
  return machine;
}

/** Runs the probe in a process group of its own, as a terminal does, and signals that group once `condition` holds. Prints its output and exit code. */
const signalled = (signal: string, condition: string) => `cd; set -m
"$@" doctor --probe > output 2>&1 &
until ${condition}; do kill -0 $!; sleep 0.1; done
kill -${signal} -- -$!; code=0; wait $! || code=$?; cat output; echo $code`;
const leftovers = 'ls -A ~ | grep probe; ps -eo args | grep "$HOME/[.]orrery-probe" || :';

it("as root, the probe passes beside a running cluster, and leaves that cluster's pods and rules alone", async () => {
  const machine = await start(new TestMachine());
  await machine.up('--bus=memory');
  await machine.apply(webPod('web', 'node-1'));
  await machine.kubectl('wait', '--for=condition=Ready', '--timeout=90s', 'pod/web');
  const address = await machine.kubectl('get', 'pod/web', '-o=jsonpath={.status.podIP}');
  const state = async () => [
    await machine.shell(
      'ip -brief link; ip route; iptables-save | grep ^-A; grep -F "$HOME" /proc/mounts; find /sys/fs/cgroup -name "pod*"',
    ),
    await machine.kubectl('get', 'pods', '-o=jsonpath={..containerID}'),
  ];
  const before = await state();

  expect(succeeded(await machine.orrery('doctor', '--probe'))).toMatch(/ok +service: .*This host runs real pods/s);

  expect(await state()).toEqual(before);
  expect(await machine.fetch(`${address}:8080`)).toBe('web');
  expect(await machine.shell(`set +e; ${leftovers}`)).toBe('');
});

it.each([
  ['as root, with a running pod', () => new TestMachine(), 'grep -q network: output'],
  ['without root, while the cluster starts', () => new RootlessMachine(), '[ -d .orrery-probe-*/run ]'],
])('Ctrl-C leaves nothing behind %s', async (_, newMachine, condition) => {
  const machine = await start(newMachine());
  const output = await machine.shell(signalled('INT', condition), ...machine.orreryCommand.slice(0, 2));
  expect(output).toMatch(/ok +removal: .*\nThe probe was interrupted.\n130$/);
  expect(
    await machine.shell(`set +e; ${leftovers}; grep -F "$HOME/.orrery" /proc/mounts; find /sys/fs/cgroup -name "pod*"`),
  ).toBe('');
});

it('the action asks sudo for port 80, and after a failure runs the probe and prints no stack trace', async () => {
  const machine = await start(new RootlessMachine());
  // This sudo changes nothing, so the port stays closed.
  await machine.shell(`mkdir bin; printf '#!/bin/sh\\necho "$*" >> ~/sudo.log\\n' > bin/sudo; chmod +x bin/sudo
    echo '{kind: Cluster, apiVersion: kind.x-k8s.io/v1alpha4, nodes: [{extraPortMappings: [{containerPort: 80, hostPort: 80}]}]}' > kind.yaml`);
  const output = await machine.shell(
    `export PATH=~/bin:$PATH RUNNER_TEMP=~ GITHUB_PATH=~/path GITHUB_ENV=~/env INPUT_CONFIG=kind.yaml INPUT_ORRERY="$3" INPUT_SETUP=true
    env INPUT_HOST-PATHS=node "$1" "$2" 2>&1 || echo $?`,
    process.execPath,
    join(repository, 'tools/kind-action/main.ts'),
    machine.orreryCommand[1] ?? '',
  );
  expect(output).toMatch(
    /cannot open port 80 .*This host runs real pods\.\n::error::[^\n]*create cluster[^\n]* exited with 1\n1$/s,
  );
  expect(output).not.toMatch(/^\s+at /m);
  expect(await machine.shell('cat sudo.log')).toContain('sysctl -w net.ipv4.ip_unprivileged_port_start=80');
  expect(await machine.shell('cat orrery-kind/kind')).toMatch(/host-paths\W+node/);
});
