import { type Command, command } from '../../command-line/command.ts';

export const configCommands: readonly Command[] = [
  command({
    name: 'config view',
    operands: ['[CLUSTER]'],
    summary: "print a cluster's specification, without its secrets",
    examples: ['orrery config view dev'],
    cluster: 'stored',
    run: async (call) => (await import('./view-command.ts')).view(call),
  }),
  command({
    name: 'config schema',
    summary: 'print the JSON Schema of the file of --config, for editors',
    cluster: 'none',
    run: async ({ terminal }) => {
      const schema = (await import('./spec-schema.ts')).specSchema();
      terminal.result(schema, JSON.stringify(schema, undefined, 2));
    },
  }),
];
