import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Session } from '../session.ts';

/** The first release with specifications, snapshot files, several servers and the Docker driver. */
export const specificationRelease = '320aacd4';

const podSecurity = {
  apiVersion: 'pod-security.admission.config.k8s.io/v1',
  kind: 'PodSecurityConfiguration',
  defaults: { enforce: 'baseline' },
};
const files = {
  'admission.yaml': {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'AdmissionConfiguration',
    plugins: [{ name: 'PodSecurity', configuration: podSecurity }],
  },
  'yard.yaml': {
    apiVersion: 'orrery.dev/v1alpha1',
    kind: 'Cluster',
    bus: 'memory',
    containers: 'simulated',
    nodeNames: ['slipway'],
    without: ['dashboard', 'recorder', 'log-collector'],
    admissionControlConfigFile: 'admission.yaml',
    kubeletConfig: { maxPods: 41 },
  },
};

/** The cluster `yard`, from a specification that names one document and contains another, with its backup and a snapshot file. */
export async function writeSpecifiedCluster(session: Session): Promise<void> {
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(session.directory, name), JSON.stringify(content));
  await session.orrery(`up yard --config yard.yaml --owner ${process.pid}`);
  session.kubeconfig = join(session.directory, 'state/orrery/yard/kubeconfig');
  const hull = { metadata: { name: 'hull' }, data: { wood: 'oak' } };
  await session.send('POST', '/api/v1/namespaces/default/configmaps', hull);
  await session.orrery('snapshot save launched --name yard');
  await session.orrery('snapshot export launched yard.orrery --name yard');
  await session.orrery('backup yard-backup --name yard');
  await session.orrery('down yard');
}

/** The cluster `wharf`, from an `orrery.dev/v1` file, which leaves its version and its checks to the defaults. */
export async function writeV1Cluster(session: Session): Promise<void> {
  const { kind, bus, containers, without } = files['yard.yaml'];
  const spec = { apiVersion: 'orrery.dev/v1', kind, bus, containers, without };
  writeFileSync(join(session.directory, 'wharf.yaml'), JSON.stringify(spec));
  await session.orrery(`up wharf --config wharf.yaml --owner ${process.pid}`);
  session.kubeconfig = join(session.directory, 'state/orrery/wharf/kubeconfig');
  await session.send('POST', '/api/v1/namespaces/default/configmaps', { metadata: { name: 'bollard' } });
  await session.orrery('down wharf');
}
