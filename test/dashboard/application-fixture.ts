import { configMap, hostile, password } from './objects-fixture.ts';

const rbac = 'rbac.authorization.k8s.io';
const settings = { configMapRef: { name: 'settings' } };
const database = { secretRef: { name: 'database' } };
const mail = { envFrom: [{ configMapRef: { name: 'mail' } }] };
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

function object(apiVersion: string, kind: string, name: string, fields: object, namespace = 'shop') {
  return { apiVersion, kind, metadata: { name, namespace }, ...fields };
}

function podSpec(name: string, container: object, volumes: readonly object[] = []) {
  const resources = { requests: { cpu: '250m', memory: '128Mi' } };
  return { containers: [{ name, image: `${name}:1`, resources, ...container }], volumes };
}

function workloadSpec(name: string, replicas: number, container: object, volumes?: readonly object[]) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: podSpec(name, container, volumes) };
  return { replicas, selector: { matchLabels: labels }, template };
}

function deployment(...spec: Parameters<typeof workloadSpec>) {
  return object('apps/v1', 'Deployment', spec[0], { spec: { ...workloadSpec(...spec), progressDeadlineSeconds: 60 } });
}

function service(name: string, selector: object = { app: name }) {
  return object('v1', 'Service', name, { spec: { selector, ports: [{ port: 80 }] } });
}

const paths = ['web', 'api'].map((name) => ({
  path: `/${name}`,
  pathType: 'Prefix',
  backend: { service: { name, port: { number: 80 } } },
}));

/** A healthy application. */
export const shop = [
  { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
  configMap('settings', {}, 'shop'),
  object('v1', 'Secret', 'database', { stringData: { password } }),
  deployment('web', 2, { envFrom: [settings] }, [{ name: 'theme', configMap: { name: hostile, optional: true } }]),
  deployment('api', 3, { envFrom: [settings, database] }),
  object('apps/v1', 'StatefulSet', 'db', {
    spec: {
      ...workloadSpec('db', 1, { envFrom: [database] }),
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    },
  }),
  service('web'),
  service('api'),
  service('primary', { 'statefulset.kubernetes.io/pod-name': 'db-0' }),
  object('networking.k8s.io/v1', 'Ingress', 'shop', { spec: { rules: [{ http: { paths } }] } }),
];

/** Six root causes. */
export const mistakes = [
  deployment('api', 3, { envFrom: [settings, database], image: 'does-not-exist:2' }),
  object('networking.k8s.io/v1', 'Ingress', 'tools', {
    spec: { defaultBackend: { service: { name: 'api', port: { number: 81 } } } },
  }),
  deployment('mailer', 2, mail),
  deployment('newsletter', 1, mail),
  object('v1', 'Pod', 'migrate', {
    spec: podSpec('migrate', { command: ['sh', '-c', `echo 'FATAL: ${hostile}'; exit 3`] }),
  }),
  object('v1', 'PersistentVolumeClaim', 'archive', { spec: { ...claim, storageClassName: 'gp3' } }),
  object('v1', 'Pod', 'backup', {
    spec: podSpec('backup', {}, [{ name: 'archive', persistentVolumeClaim: { claimName: 'archive' } }]),
  }),
  object('v1', 'Pod', 'payroll', { spec: podSpec('payroll', { resources: { requests: { cpu: '900' } } }) }, 'default'),
];

/** jane may read the workloads of `shop`, but neither their logs nor their configuration. */
export const reader = [
  object(`${rbac}/v1`, 'Role', 'reader', {
    rules: [
      { apiGroups: ['', 'apps'], resources: ['pods', 'deployments', 'replicasets'], verbs: ['get', 'list', 'watch'] },
    ],
  }),
  object(`${rbac}/v1`, 'RoleBinding', 'reader', {
    roleRef: { apiGroup: rbac, kind: 'Role', name: 'reader' },
    subjects: [{ kind: 'User', name: 'jane' }],
  }),
];
