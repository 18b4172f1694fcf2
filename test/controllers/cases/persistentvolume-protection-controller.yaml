puts back a finalizer that was taken off:
  - create PersistentVolume/a:
  - patch PersistentVolume/a: {metadata: {finalizers: null}}
  - expect PersistentVolume/a: {metadata: {finalizers: [kubernetes.io/pv-protection]}}
keeps a volume while it is bound:
  - create PersistentVolume/a: {status: {phase: Bound}}
  - delete PersistentVolume/a:
  - expect PersistentVolume: 1
  - patch PersistentVolume/a: {status: {phase: Released}}
  - expect PersistentVolume: 0
takes off no finalizer but its own:
  - create PersistentVolume/a: {metadata: {finalizers: [example.com/wipe]}}
  - delete PersistentVolume/a:
  - expect PersistentVolume/a: {metadata: {finalizers: [example.com/wipe]}}
