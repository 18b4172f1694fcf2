/** Builds what the system tests share before the first of them starts, so that no compiler runs beside a cluster. A test builds whatever is missing here. */
import { installedOnce } from '../../tools/pack/user-project.ts';
import { onPath } from '../../tools/setup/on-path.mjs';
import { recentNatsServer } from '../hosts/harness/nats-server.ts';

await Promise.all([installedOnce(), import('./prepare-go.ts').then(() => onPath('go') && recentNatsServer())]);
