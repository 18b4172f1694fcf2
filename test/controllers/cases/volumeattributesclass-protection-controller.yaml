lets an unused class go:
  - create VolumeAttributesClass/gold:
  - delete VolumeAttributesClass:
  - expect VolumeAttributesClass: 0
keeps a class while a volume has it:
  - create VolumeAttributesClass/gold:
  - create PersistentVolume/a: {spec: {volumeAttributesClassName: gold}}
  - delete VolumeAttributesClass:
  - expect VolumeAttributesClass: 1
  - patch PersistentVolume/a: {spec: {volumeAttributesClassName: silver}}
  - expect VolumeAttributesClass: 0
keeps a class while a claim is on its way to it or has it:
  - create VolumeAttributesClass/gold:
  - create PersistentVolumeClaim/a: {status: {modifyVolumeStatus: {status: Pending, targetVolumeAttributesClassName: gold}}}
  - delete VolumeAttributesClass:
  - patch PersistentVolumeClaim/a: {status: {modifyVolumeStatus: null, currentVolumeAttributesClassName: gold}}
  - expect VolumeAttributesClass: 1
  - patch PersistentVolumeClaim/a: {status: {currentVolumeAttributesClassName: silver}}
  - expect VolumeAttributesClass: 0
