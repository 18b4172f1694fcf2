import { inTestClusters } from './random-sequences.ts';
import { seeds } from './steps.ts';

inTestClusters(seeds(450));
