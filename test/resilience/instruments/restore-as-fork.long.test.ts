import { restoresAsForks } from './restore-as-fork.ts';
import { seeds } from './steps.ts';

restoresAsForks(seeds(20));
