import { expect, it } from '@jest/globals';
import { envtestPrograms } from './envtest-programs.ts';

it('keeps paths with spaces, ampersands and percent signs whole in batch files', () => {
  const orrery = ['C:\\Program Files\\node.exe', 'C:\\R&D\\100%PATH%\\orrery.js'];
  const programs = envtestPrograms({ orrery, choices: ['--controllers=*,-job'], kubectl: undefined }, 'win32');
  expect(programs['kube-apiserver.cmd']?.split('\r\n')).toContain(
    '"C:\\Program Files\\node.exe" "C:\\R&D\\100%%PATH%%\\orrery.js" "as-kube-apiserver" "--controllers=*,-job" "--" %*',
  );
  expect(programs['kubectl.cmd']).toMatch(/kubectl was not on PATH.*\r\nexit \/b 127\r\n$/);
});
