moves custom resources to the storage version, so that the old one can go:
  - create CustomResourceDefinition/moons.sky.example:
      spec:
        group: sky.example
        names: {kind: Moon, plural: moons}
        scope: Namespaced
        versions: [{name: v1, served: true, storage: true, schema: &any {openAPIV3Schema: {type: object}}}]
  - wait: 2s
  - create Moon/io:
  - patch CustomResourceDefinition: {spec: {versions: [{name: v1, served: true, storage: false, schema: *any}, {name: v2, served: true, storage: true, schema: *any}]}}
  - expect CustomResourceDefinition: [{status: {storedVersions: [v1, v2]}}]
  - wait: 32s
  - create StorageVersionMigration/a: {spec: {resource: {group: sky.example, resource: moons}}}
  - patch Moon/io: {metadata: {labels: {seen: 'yes'}}}
  - wait: 5s
  - expect StorageVersionMigration/a: {status: {resourceVersion: '/^\d+$/', conditions: [{type: Running, status: 'False'}, {type: Succeeded}]}}
  - expect CustomResourceDefinition: [{status: {storedVersions: [v2], conditions: [{}, {}, {type: StorageMigrating, reason: MigrationSucceeded}]}}]
fails for a resource that is not stored:
  - create StorageVersionMigration/a: {spec: {resource: {group: authentication.k8s.io, resource: tokenreviews}}}
  - expect StorageVersionMigration/a: {status: {conditions: [{}, {type: Failed, message: /does not support discovery operations/}]}}
fails for a resource that does not show up:
  - create StorageVersionMigration/a: {spec: {resource: {group: sky.example, resource: suns}}}
  - wait: 90s
  - expect StorageVersionMigration/a: {status: {conditions: [{}, {type: Failed, message: resource does not exist in discovery}]}}
