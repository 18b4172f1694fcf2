import { createRequire } from 'node:module';
import { measureStart } from './measure-start.ts';

const [project] = process.argv.slice(2);
const times = await measureStart(project === undefined ? undefined : createRequire(`${project}/`));
process.stdout.write(JSON.stringify(times), () => process.exit(0));
