import { inTestClusters } from './random-sequences.ts';
import { restoresAsForks } from './restore-as-fork.ts';
import { seeds } from './steps.ts';

inTestClusters(seeds(450));
restoresAsForks(seeds(20));
