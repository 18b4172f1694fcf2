import { repetitions } from '../../../tools/test/variations.ts';
import { inTestClusters } from './random-sequences.ts';
import { restoresAsForks } from './restore-as-fork.ts';
import { seeds } from './steps.ts';

inTestClusters(seeds(repetitions(1, 5)));
restoresAsForks(seeds(repetitions(1, 2)));
