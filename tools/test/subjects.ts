export interface Subject {
  /** The sources that its files test. A change of one of those files touches it too. */
  readonly sources: RegExp;
  /** No other test covers the feature, so one of its files runs every time, outside the budget. */
  readonly isRequired?: boolean;
}

/** The subjects under which test files rotate (`rotated-files.ts`). */
export const subjects: Readonly<Record<string, Subject>> = {
  'storage campaigns': { sources: /^(apps\/storage|libs\/(raft|kv|registry-log)|test\/resilience\/storage)\// },
  'cluster campaigns': {
    sources: /^(apps\/storage|libs\/(bus|cluster|kv|raft|registry-log|service))\/|\/(commands\/join|src\/launcher)\//,
  },
  'the etcd API': {
    sources:
      /^(apps\/storage\/src\/(etcd-face|leases|request-executor)|libs\/kv|proto\/etcd|test\/storage\/kubernetes-contract)\b/,
  },
  "users' services": {
    sources: /^libs\/(bus|operator|service)\/|\/(src|commands|launcher)\/(events|new-controller|user-services)\//,
  },
  instruments: { sources: /^(apps\/recorder|libs\/(control|history))\/|\/(src|commands)\/(control|time|upgrade)\// },
  'Go operators': {
    sources:
      /^(apps\/apiserver|libs\/custom-resource|clients\/go|examples\/controller-runtime)\/|\/(envtest|local-pods)\/|go-operator/,
  },
  'seeded clusters': { sources: /^(clients|examples\/seeded-shop)\/|\/(real-cluster|volume-data)\/|seeded/ },
  'Go clock': { sources: /go-clock|clock-followers/ },
  'other clients': {
    sources:
      /^(apps\/apiserver\/src\/(negotiation|server-info)|clients|examples\/fabric8|libs\/api\/(facts|src\/protobuf))\/|other-languages/,
  },
  'generic containers': {
    sources: /^apps\/orrery\/(docker|src\/commands\/container)\/|generic-containers|container-privileges/,
  },
  'explore with Go operators': { sources: /\/explore\// },
  'scenarios of explore': { sources: /\/explore\// },
  'the generator of API facts': { sources: /^(libs\/api\/facts|tools\/api-facts)\// },
  'stored formats': { sources: /^(apps\/storage|test\/releases)\/|\/src\/(data-directory|drivers\/docker)\// },
  installers: { sources: /^tools\/(bundle|pack|setup)\/|^package(-lock)?\.json$/ },
  'large clusters': { sources: /^(apps\/(apiserver|controller-manager|scheduler)|libs\/(deploy|monitoring))\// },
  'unusual hosts': { sources: /^apps\/(container-runtime|kubelet|pod-network)\/|\/src\/(data-directory|host)\// },
  deployments: { sources: /^(k8s-manifests|(libs|tools)\/deploy)\/|\/(src|commands)\/deployment\//, isRequired: true },
};
