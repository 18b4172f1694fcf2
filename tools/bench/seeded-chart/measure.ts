/** `measure.ts SIDE FOLDER INPUTS` runs one of `sides`, and prints its result as JSON. `measureSide` starts it. */
import { sides } from './sides.ts';

const [side, folder = '', inputs = ''] = process.argv.slice(2);
const result = await sides[side as keyof typeof sides](folder, JSON.parse(inputs));
process.stdout.write(JSON.stringify(result), () => process.exit(0));
