# NOT YET RUN on GitHub: checked by actionlint, and its scripts by a test.
name: Orrery in place of kind
description: Creates an Orrery cluster with real containers, and puts a kind executable for it on PATH.
inputs:
  orrery:
    description: The command of the installed package.
    default: node_modules/.bin/orrery
  driver:
    description: With native, the cluster is rootless. With docker, it runs in one Docker container, and the one-time setup is not needed.
    default: native
  driver-image:
    description: As --driver-image of orrery kind. Without it, the docker driver builds its image in each job.
  setup:
    description: Run the one-time setup that orrery doctor prints, with sudo, and allow the ports below 1024 that the config maps.
    default: "true"
  host-paths:
    description: As --host-paths of orrery kind. By default, each node has its own hostPaths, as on kind.
  cluster_name:
    description: As --name of kind create cluster.
    default: chart-testing
  config:
    description: As --config.
  kubeconfig:
    description: As --kubeconfig.
  node_image:
    description: As --image. Its tag selects the Kubernetes version.
  wait:
    description: As --wait.
    default: 60s
  verbosity:
    description: As --verbosity.
    default: "0"
  install_only:
    description: Write the executable, and create no cluster.
    default: "false"
  ignore_failed_clean:
    description: Do not fail the job if the cluster cannot be deleted.
    default: "false"
  registry:
    description: Start a registry with Docker, from which the nodes pull.
    default: "false"
  registry_image:
    description: Its image.
    default: registry:2
  registry_name:
    description: Its container's name, and its host name in image references.
    default: kind-registry
  registry_port:
    description: Its port on loopback.
    default: "5000"
  registry_enable_delete:
    description: Let clients delete its images.
    default: "false"
  version:
    description: Ignored with a warning, because kind is not downloaded.
  kubectl_version:
    description: Ignored with a warning. The runner's kubectl is used.
  cloud_provider:
    description: Ignored with a warning. Load balancers always get an address, which only pods reach.
    default: "false"
outputs:
  LOCAL_REGISTRY:
    description: The registry's host and port.
runs:
  using: node24
  main: main.ts
  post: post.ts
