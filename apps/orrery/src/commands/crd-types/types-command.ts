import { command } from '../../command-line/command.ts';

export const typesCommand = command({
  name: 'types',
  operands: ['PATH', '[PATH...]'],
  summary: 'print TypeScript kinds for the CRDs in files or directories; - is standard input',
  examples: ['orrery types config/crd/bases --out src/kinds.ts', 'kubectl get crds -o yaml | orrery types -'],
  flags: { out: { value: 'FILE', about: 'write them to this file instead' } },
  cluster: 'none',
  refuses: ['moreInput', 'outputFile'],
  run: async ({ values, operands, terminal }) =>
    (await import('./write-types.driver.ts')).writeTypes(operands, values.out, terminal),
});
