import { consumer } from './numbers.mjs';

export default consumer('latecomer');
