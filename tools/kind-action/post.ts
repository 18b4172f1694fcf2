import { existsSync } from 'node:fs';
import { input, isOn, kind, kindFolder, run, step, warn } from './runner.ts';

step(() => {
  try {
    if (existsSync(kindFolder)) kind('delete');
    if (isOn('registry') && !isOn('install_only')) run('docker', 'rm', '--force', input('registry_name'));
  } catch (error) {
    if (!isOn('ignore_failed_clean')) throw error;
    warn(String(error));
  }
});
