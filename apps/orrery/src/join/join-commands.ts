import { type Command, command } from '../command-line/command.ts';
import { joinFlags, tokenFlags } from '../launcher/node-bootstrap/join-flags.ts';

/** The commands that change which hosts a cluster has. */
export const joinCommands: readonly Command[] = [
  command({
    name: 'token create',
    summary: 'create a bootstrap token and print the join command; needs up --node-ip',
    flags: tokenFlags,
    run: async (call) => (await import('../token/token-command.ts')).createToken(call),
  }),
  command({
    name: 'join',
    operands: ['HOST:PORT'],
    summary: 'join this host to a cluster as a node, until orrery down',
    flags: joinFlags,
    run: async (call) => (await import('./join-command.driver.ts')).join(call),
  }),
];
