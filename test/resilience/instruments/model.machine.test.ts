/** @needs nats-server */

import { onTheCommandLine } from './random-sequences.ts';
import { seeds } from './steps.ts';

onTheCommandLine(seeds(3));
