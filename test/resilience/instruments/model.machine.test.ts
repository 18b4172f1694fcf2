/**
 * @needs nats-server
 * @rotates instruments, 50 CPU-seconds
 */

import { repetitions } from '../../../tools/test/rotation.ts';
import { onTheCommandLine } from './random-sequences.ts';
import { seeds } from './steps.ts';

onTheCommandLine(seeds(repetitions(1, 3)));
