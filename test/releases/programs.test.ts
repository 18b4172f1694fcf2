import { describePrograms } from './describe-programs.ts';

describePrograms((program) => program.startsWith('library.'));
