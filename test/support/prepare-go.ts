/** Builds the Go programs of the system tier. It needs neither npm's packages nor the product, so CI starts it before those. */
import { join } from 'node:path';
import { useCondaPackages } from '../../tools/setup/conda-packages.mjs';
import { onPath } from '../../tools/setup/on-path.mjs';
import { provideGoSettings } from '../../tools/test/go-settings.ts';
import { goProgram } from './go-program.ts';

const root = join(import.meta.dirname, '../..');

useCondaPackages(root);
provideGoSettings();
if (onPath('go')) await goProgram(join(root, 'examples/controller-runtime/test/control'), 'test', '-vet=off', '-c');
