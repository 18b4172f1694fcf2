drops the report of a server that has gone, and the object with the last:
  - create Lease/one: &server {metadata: {namespace: kube-system, labels: {apiserver.kubernetes.io/identity: kube-apiserver}}, spec: {renewTime: '2099-01-01T00:00:00.000000Z', leaseDurationSeconds: 60}}
  - create Lease/two: *server
  - create StorageVersion/sky.moons:
      status:
        storageVersions: [&one {apiServerID: one, encodingVersion: v1, decodableVersions: [v1]}, {apiServerID: two, encodingVersion: v2, decodableVersions: [v2]}]
  - expect StorageVersion/sky.moons: {status: {storageVersions: [{}, {}], commonEncodingVersion: null}}
  - delete Lease/two:
  - expect StorageVersion/sky.moons: {status: {storageVersions: [*one], commonEncodingVersion: v1, conditions: [{type: AllEncodingVersionsEqual, status: 'True'}]}}
  - delete Lease/one:
  - expect StorageVersion/sky.moons: 0
does not take any lease for a server's:
  - create Lease/one: {metadata: {namespace: kube-system}}
  - create StorageVersion/sky.moons: {status: {storageVersions: [*one], commonEncodingVersion: v1}}
  - expect StorageVersion/sky.moons: 0
keeps an object that has no report yet:
  - create StorageVersion/sky.moons:
  - expect StorageVersion/sky.moons: 1
