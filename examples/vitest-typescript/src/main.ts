import { defineOperator, manifestsYaml, runOperator } from 'orrery/controller';
import { WebsiteReconciler } from './reconciler.ts';

const operator = defineOperator({ name: 'website-operator', reconcilers: [WebsiteReconciler] });

const [command, image] = process.argv.slice(2);
if (command === 'manifests') process.stdout.write(manifestsYaml(operator, { image }));
else await runOperator(operator);
