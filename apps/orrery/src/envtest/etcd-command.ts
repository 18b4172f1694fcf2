import { command } from '../command-line/command.ts';

export const etcdCommand = command({
  name: 'as-etcd',
  operands: ['[FLAG...]'],
  summary: "be envtest's etcd",
  internal: true,
  run: async (call) => (await import('./as-etcd.ts')).asEtcd(call),
});
