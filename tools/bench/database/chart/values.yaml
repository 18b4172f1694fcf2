image: orrery.local/postgres:1
# For a cluster without a provisioner: the directory of a static PersistentVolume.
hostPath: ""
