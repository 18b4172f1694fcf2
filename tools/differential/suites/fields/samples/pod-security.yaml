apiVersion: v1
kind: Pod
metadata:
  name: hardened
  annotations: {controller.kubernetes.io/pod-deletion-cost: '10'}
spec:
  os: {name: linux}
  hostUsers: false
  shareProcessNamespace: true
  automountServiceAccountToken: false
  securityContext:
    runAsUser: 1000
    runAsGroup: 1000
    runAsNonRoot: true
    fsGroup: 2000
    fsGroupChangePolicy: OnRootMismatch
    supplementalGroups: [3000]
    supplementalGroupsPolicy: Strict
    seLinuxChangePolicy: Recursive
    seLinuxOptions: {level: 's0:c1,c2'}
    seccompProfile: {type: RuntimeDefault}
    appArmorProfile: {type: RuntimeDefault}
    sysctls: [{name: net.core.somaxconn, value: '1024'}, {name: kernel.shm_rmid_forced, value: '1'}]
  containers:
    - name: app
      image: app:1
      securityContext:
        runAsUser: 1001
        runAsGroup: 1001
        privileged: false
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        procMount: Unmasked
        capabilities: {add: [NET_BIND_SERVICE], drop: [ALL]}
        seccompProfile: {type: Localhost, localhostProfile: profiles/app.json}
        appArmorProfile: {type: Localhost, localhostProfile: app}
---
apiVersion: v1
kind: Pod
metadata:
  name: node-agent
  annotations:
    container.apparmor.security.beta.kubernetes.io/agent: localhost/agent
    seccomp.security.alpha.kubernetes.io/pod: runtime/default
spec:
  hostNetwork: true
  hostPID: true
  hostIPC: true
  dnsPolicy: ClusterFirstWithHostNet
  priorityClassName: system-node-critical
  containers:
    - name: agent
      image: agent:1
      ports: [{containerPort: 9100, hostPort: 9100}]
      securityContext: {privileged: true}
      volumeMounts: [{name: host, mountPath: /host, mountPropagation: Bidirectional}]
  volumes: [{name: host, hostPath: {path: /var/lib, type: Directory}}]
---
apiVersion: v1
kind: Pod
metadata: {name: windows}
spec:
  os: {name: windows}
  hostNetwork: true
  securityContext:
    windowsOptions: {hostProcess: true, runAsUserName: 'NT AUTHORITY\SYSTEM'}
  containers:
    - name: app
      image: app:1
      securityContext:
        windowsOptions: {hostProcess: true, gmsaCredentialSpecName: shop, gmsaCredentialSpec: '{}'}
