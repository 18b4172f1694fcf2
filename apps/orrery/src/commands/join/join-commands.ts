import { type Command, onChosenCluster, onRunningCluster } from '../../command-line/command.ts';
import { timeoutFlag } from '../../command-line/option-values.ts';
import { joinFlags, tokenFlags } from '../../options/join-flags.ts';

const noOtherHosts = { rejected: 'other hosts cannot reach the container' };

/** The commands that change which hosts a cluster has. */
export const joinCommands: readonly Command[] = [
  onRunningCluster({
    name: 'token create',
    summary: 'create a bootstrap token and print the join command; needs up --node-ip',
    flags: tokenFlags,
    inDocker: noOtherHosts,
    run: async (call) => (await import('./token-command.ts')).createToken(call),
  }),
  onChosenCluster({
    name: 'join',
    operands: ['HOST:PORT'],
    summary: 'join this host to a cluster as a worker or a server, until orrery down',
    flags: joinFlags,
    flagGroups: { 'First join': ['token', 'token-file', 'discovery-token-ca-cert-hash', 'control-plane', 'node-name'] },
    inDocker: noOtherHosts,
    run: async (call) => (await import('./join-command.driver.ts')).join(call),
  }),
  onChosenCluster({
    name: 'host remove',
    operands: ['NODE'],
    summary: 'remove another host, dead or alive, unless that would break the quorum',
    flags: timeoutFlag('5m'),
    inDocker: noOtherHosts,
    run: async (call) => (await import('./remove-host.ts')).removeHost(call),
  }),
  onChosenCluster({
    name: 'host reset-quorum',
    summary: 'make this stopped server the only one, when most servers are lost for good',
    inDocker: noOtherHosts,
    run: async (call) => (await import('./reset-quorum.driver.ts')).resetQuorum(call),
  }),
  onChosenCluster({
    name: 'host unit',
    summary: 'print a systemd unit that starts this host at boot',
    inDocker: noOtherHosts,
    run: async (call) => (await import('./systemd-unit.driver.ts')).printUnit(call),
  }),
];
