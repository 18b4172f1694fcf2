import { deploymentFlag, type Flags, onRunningCluster } from '../../command-line/command.ts';

export const dashboardFlags = {
  ...deploymentFlag,
  'no-open': { about: 'only print the address' },
  kubeconfig: { value: 'FILE', about: "sign in as this kubeconfig's user (default: the administrator)" },
  port: { value: 'N', about: 'serve a recording on 127.0.0.1:N (default: a free port)' },
} satisfies Flags;

export const dashboardCommand = onRunningCluster({
  name: 'dashboard',
  operands: ['[FILE]'],
  summary: "open a cluster's dashboard, or a recording, in the browser",
  examples: ['orrery dashboard', 'orrery dashboard --kubeconfig jane.yaml --no-open', 'orrery dashboard run.orrery'],
  flags: dashboardFlags,
  inDocker: ([file]) => (file ? 'host' : 'relay'),
  run: async (call) => (await import('./open-dashboard.driver.ts')).openDashboard(call),
});
