apiVersion: v1
kind: Pod
metadata: {name: storage}
spec:
  containers:
    - name: app
      image: app:1
      volumeMounts:
        - {name: cache, mountPath: /cache, subPath: app}
        - {name: scratch, mountPath: /scratch, subPathExpr: $(POD), mountPropagation: HostToContainer}
        - {name: share, mountPath: /share, readOnly: true, recursiveReadOnly: IfPossible}
      volumeDevices: [{name: disk, devicePath: /dev/xvda}]
  volumes:
    - {name: cache, emptyDir: {medium: Memory, sizeLimit: 64Mi}}
    - {name: disk, persistentVolumeClaim: {claimName: disk, readOnly: true}}
    - {name: share, nfs: {server: nfs.example.org, path: /exports}}
    - {name: vault, csi: {driver: vault.example.org, volumeAttributes: {role: app}, nodePublishSecretRef: {name: vault}}}
    - name: scratch
      ephemeral:
        volumeClaimTemplate:
          metadata: {labels: {use: scratch}}
          spec: {accessModes: [ReadWriteOnce], storageClassName: fast, resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: files}
spec:
  containers: [{name: app, image: 'app:1', volumeMounts: [{name: settings, mountPath: /etc/app}]}]
  volumes:
    - {name: settings, configMap: {name: settings, defaultMode: 420, items: [{key: app, path: app.conf, mode: 256}]}}
    - {name: tls, secret: {secretName: tls, optional: true, items: [{key: tls.crt, path: tls/cert}]}}
    - name: info
      downwardAPI:
        items:
          - {path: labels, fieldRef: {fieldPath: metadata.labels}}
          - {path: cpu, mode: 292, resourceFieldRef: {containerName: app, resource: requests.cpu, divisor: 1m}}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: projected}
template:
  spec:
    serviceAccountName: app
    containers: [{name: app, image: 'app:1'}]
    volumes:
      - name: identity
        projected:
          defaultMode: 288
          sources:
            - serviceAccountToken: {audience: vault, expirationSeconds: 7200, path: token}
            - configMap: {name: roots, items: [{key: ca.crt, path: ca.crt}]}
            - secret: {name: tls, items: [{key: tls.key, path: key}]}
            - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: network-disks}
template:
  spec:
    containers: [{name: app, image: 'app:1'}]
    volumes:
      - name: iscsi
        iscsi:
          targetPortal: 192.0.2.3:3260
          iqn: iqn.2020-01.org.example:disk
          lun: 1
          initiatorName: iqn.2020-01.org.example:node
          chapAuthSession: true
          secretRef: {name: chap}
      - {name: fc, fc: {targetWWNs: [500a0982991b8dc5], lun: 2}}
      - {name: rbd, rbd: {monitors: ['192.0.2.4:6789'], image: disk}}
      - {name: cephfs, cephfs: {monitors: ['192.0.2.4:6789']}}
      - {name: glusterfs, glusterfs: {endpoints: gluster, path: shop}}
      - {name: quobyte, quobyte: {registry: 'quobyte.example.org:7861', volume: shop, tenant: shop}}
      - {name: flex, flexVolume: {driver: example.org/lvm, options: {size: 1g}}}
      - {name: git, gitRepo: {repository: 'https://example.org/shop.git', directory: shop}}
---
apiVersion: v1
kind: PodTemplate
metadata: {name: vendor-disks}
template:
  spec:
    containers: [{name: app, image: 'app:1'}]
    volumes:
      - {name: aws, awsElasticBlockStore: {volumeID: vol-1, partition: 1}}
      - {name: gce, gcePersistentDisk: {pdName: disk, partition: 1}}
      - {name: azure-disk, azureDisk: {diskName: disk, diskURI: /subscriptions/1/disks/disk, kind: Managed, cachingMode: None}}
      - {name: azure-file, azureFile: {secretName: azure, shareName: shop}}
      - {name: cinder, cinder: {volumeID: disk, secretRef: {name: cinder}}}
      - {name: vsphere, vsphereVolume: {volumePath: disks/shop.vmdk}}
      - {name: photon, photonPersistentDisk: {pdID: disk}}
      - {name: portworx, portworxVolume: {volumeID: disk}}
      - {name: scaleio, scaleIO: {gateway: 'https://example.org/api', system: shop, volumeName: disk, secretRef: {name: scaleio}}}
      - {name: storageos, storageos: {volumeName: disk, volumeNamespace: shop, secretRef: {name: storageos}}}
      - {name: flocker, flocker: {datasetName: shop}}
