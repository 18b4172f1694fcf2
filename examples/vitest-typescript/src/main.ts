import { NestFactory } from '@nestjs/core';
import { defineOperator, manifestsYaml } from 'orrery/controller';
import { OperatorModule } from 'orrery/nest';
import { WebsiteReconciler } from './reconciler.ts';
import { WebsiteSettings } from './settings.ts';

const operator = defineOperator({ name: 'website-operator', reconcilers: [WebsiteReconciler] });

const [command, image] = process.argv.slice(2);
if (command === 'manifests') process.stdout.write(manifestsYaml(operator, { image }));
else {
  const module = OperatorModule.register(operator, { providers: [WebsiteSettings] });
  const app = await NestFactory.createApplicationContext(module, { logger: ['error', 'warn'] });
  // Without this, SIGTERM does not release the Lease, and the first process of a container ignores it.
  app.enableShutdownHooks();
}
