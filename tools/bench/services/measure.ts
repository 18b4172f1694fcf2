/**
 * Prints the figures of one of the services' benchmarks as JSON. It needs an empty network namespace.
 *
 *   unshare --net node measure.ts <folder> names | requests | rules <services>
 */
import { runProgram } from '../cluster/child-process.ts';
import { OrreryCluster, stopAllClusters } from '../cluster/orrery-cluster.ts';
import { measureNames } from './measure-names.ts';
import { measureRequests, measureRules } from './measure-proxies.ts';
import { NumberedServices } from './numbered-services.ts';

const [folder = '', subject, count = '100'] = process.argv.slice(2);
process.once('SIGINT', () => void stopAllClusters().then(() => process.exit(130)));

await runProgram('ip', ['link', 'set', 'lo', 'up']);
await using cluster = await OrreryCluster.up(folder, ['--containers', 'runc', '--without', 'kube-proxy']);
using services = new NumberedServices(cluster);
await services.grow(Number(count));
const measure = subject === 'names' ? measureNames : subject === 'requests' ? measureRequests : measureRules;
process.stdout.write(JSON.stringify(await measure(cluster, services)));
