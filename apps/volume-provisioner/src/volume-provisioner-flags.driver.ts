import { hostname } from 'node:os';
import { join, resolve } from 'node:path';
import { type ServiceFile, serviceFileOfFlags } from '@orrery/service';
import { driverName, type VolumeProvisionerSettings } from './volume-provisioner-config.ts';

const flags = { 'node-name': 'NODE', 'kubelet-root-dir': 'DIRECTORY' };

/** As `serviceFileOfFlags`. The records of volumes must survive a reboot, so they are stored beside the volumes. */
export function provisionerFileOfFlags(): ServiceFile<VolumeProvisionerSettings> | undefined {
  const file = serviceFileOfFlags(
    flags,
    ({ kubeconfig }, given): VolumeProvisionerSettings => ({
      kubeconfig,
      nodeName: (given['node-name'] ?? hostname()).toLowerCase(),
      kubeletFolder: resolve(given['kubelet-root-dir'] ?? '/var/lib/kubelet'),
      simulated: false,
      installs: true,
    }),
    { elects: false },
  );
  return file && { ...file, folder: join(file.settings.kubeletFolder, 'plugins', driverName, 'state') };
}
