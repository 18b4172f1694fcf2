/** Builds what the system tests share before the first of them starts, so that no compiler runs beside a cluster. A test builds whatever is missing here. */
import { join } from 'node:path';
import { packedOnce } from '../../tools/pack/packed-once.ts';
import { hostLack } from '../../tools/test/host.ts';
import { recentNatsServer } from '../hosts/harness/nats-server.ts';
import { goProgram } from './go-program.ts';
import { repository } from './orrery-command.ts';

await Promise.all([packedOnce(), hostLack('go') ?? buildGoPrograms()]);

async function buildGoPrograms(): Promise<void> {
  await recentNatsServer();
  await goProgram(join(repository, 'examples/controller-runtime/test/control'), 'test', '-vet=off', '-c');
}
