import type { ApiRights } from '@orrery/service';

/** The controller's user, and the permissions that it gets in a cluster where it runs: upstream has no role for it. */
export const certManagerAccount = {
  controller: 'simulated-certificate-controller',
  user: 'system:simulated-certificate-controller',
  rights: [
    { verbs: ['list'], apiGroups: ['cert-manager.io'], resources: ['certificates', 'issuers', 'clusterissuers'] },
    {
      verbs: ['update'],
      apiGroups: ['cert-manager.io'],
      resources: ['certificates/status', 'certificates/finalizers', 'issuers/status', 'clusterissuers/status'],
    },
    { verbs: ['get', 'create', 'patch', 'delete'], apiGroups: [''], resources: ['secrets'] },
    { verbs: ['create', 'patch', 'update'], apiGroups: ['', 'events.k8s.io'], resources: ['events'] },
    { verbs: ['list'], apiGroups: ['coordination.k8s.io'], resources: ['leases'] },
    {
      verbs: ['get', 'list', 'update'],
      apiGroups: ['admissionregistration.k8s.io', 'apiextensions.k8s.io', 'apiregistration.k8s.io'],
      resources: [
        'mutatingwebhookconfigurations',
        'validatingwebhookconfigurations',
        'customresourcedefinitions',
        'apiservices',
      ],
    },
  ] satisfies ApiRights,
};
