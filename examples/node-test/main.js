import { defineOperator, runOperator } from 'orrery/controller';
import { ServiceForDeploymentReconciler } from './service-for-deployment.js';

// Against the cluster of your kubeconfig. Without an election it needs no manifests there.
const operator = defineOperator({ name: 'services', reconcilers: [ServiceForDeploymentReconciler] });
await runOperator(operator, { leaderElection: false });
