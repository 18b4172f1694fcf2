export const syncDurations = {
  name: 'orrery_pod_network_sync_duration_seconds',
  help: "Time to bring the node's routes, or its rules for NetworkPolicies, up to date.",
  labels: ['part', 'result'],
};
