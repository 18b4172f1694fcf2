apiVersion: apps/v1
resource: statefulsets
base:
  metadata: { name: db, namespace: default }
  spec: { serviceName: db, selector: { matchLabels: { a: b } }, template: { metadata: { labels: { a: b } }, spec: { containers: [{ name: a, image: x, volumeMounts: [{ name: data, mountPath: /data }] }] } }, volumeClaimTemplates: [{ metadata: { name: data }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: '1Gi' } } } }] }
cases:
  - name: containers mount claims
    patch: {}
    errors: []
  - name: an unknown strategy
    patch: { spec: { updateStrategy: { type: Sometimes } } }
    errors:
      - "spec.updateStrategy: Invalid value: {\"Type\":\"Sometimes\",\"RollingUpdate\":null}: must be 'RollingUpdate' or 'OnDelete'"
  - name: on deletion nothing rolls
    patch: { spec: { updateStrategy: { type: OnDelete, rollingUpdate: { partition: 1 } } } }
    errors:
      - "spec.updateStrategy.rollingUpdate: Invalid value: {\"Partition\":1,\"MaxUnavailable\":null}: only allowed for updateStrategy 'RollingUpdate'"
  - name: none unavailable
    patch: { spec: { updateStrategy: { rollingUpdate: { maxUnavailable: 0 } } } }
    errors:
      - 'spec.updateStrategy.rollingUpdate.maxUnavailable: Invalid value: 0: cannot be 0'
  - name: claims
    patch: { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: Burn, whenScaled: Retain } } }
    errors:
      - 'spec.persistentVolumeClaimRetentionPolicy.whenDeleted: Unsupported value: "Burn": supported values: "Retain", "Delete"'
  - name: its service has a name
    patch: { spec: { serviceName: a.b } }
    errors:
      - "spec.serviceName: Invalid value: \"a.b\": must not contain dots"
