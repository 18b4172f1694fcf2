# Every mode starts from this file. cases/configuration.ts checks that it took effect.
apiVersion: orrery.dev/v1alpha1
kind: Cluster
containers: simulated
nodes: 2
kubernetesVersion: '1.35'
without: [dashboard, recorder, log-collector]
kubeletConfig:
  maxPods: 77
admissionControlConfigFile:
  apiVersion: apiserver.config.k8s.io/v1
  kind: AdmissionConfiguration
  plugins:
    - name: PodSecurity
      configuration:
        apiVersion: pod-security.admission.config.k8s.io/v1
        kind: PodSecurityConfiguration
        defaults: {enforce: baseline}
        exemptions: {namespaces: [kube-system]}
schedulerConfig:
  apiVersion: kubescheduler.config.k8s.io/v1
  kind: KubeSchedulerConfiguration
  profiles:
    - schedulerName: default-scheduler
    - schedulerName: second-node
      pluginConfig:
        - name: NodeAffinity
          args:
            addedAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                nodeSelectorTerms:
                  - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-2]}]
