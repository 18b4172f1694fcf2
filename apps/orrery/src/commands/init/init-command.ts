import { command } from '../../command-line/command.ts';

export const initCommand = command({
  name: 'init',
  operands: ['[DIR]'],
  summary: 'write an orrery.yaml with the recommended defaults, for orrery up',
  cluster: 'none',
  run: async (call) => (await import('./init.driver.ts')).init(call),
});
