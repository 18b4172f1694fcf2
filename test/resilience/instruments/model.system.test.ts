import { repetitions } from '../../../tools/test/rotation.ts';
import { inTestClusters } from './random-sequences.ts';
import { seeds } from './steps.ts';

inTestClusters(seeds(repetitions(2, 5)));
