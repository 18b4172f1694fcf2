import { apiServerService } from '@orrery/apiserver';
import { cloudControllerManagerService } from '@orrery/cloud-controller-manager';
import { containerRuntimeService } from '@orrery/container-runtime';
import { controllerManagerService } from '@orrery/controller-manager';
import { dashboardService } from '@orrery/dashboard';
import { dnsService } from '@orrery/dns';
import { ingressControllerService } from '@orrery/ingress-controller';
import { kubeProxyService } from '@orrery/kube-proxy';
import { kubeletService } from '@orrery/kubelet';
import { logCollectorService } from '@orrery/log-collector';
import { metricsServerService } from '@orrery/metrics-server';
import { podNetworkService } from '@orrery/pod-network';
import { recorderService } from '@orrery/recorder';
import { schedulerService } from '@orrery/scheduler';
import { storageService } from '@orrery/storage';
import { volumeProvisionerService } from '@orrery/volume-provisioner';

/** The services of a cluster by name, in the order in which they start. All else about one is declared in its `BuiltInService`. */
export const services = {
  storage: storageService,
  apiserver: apiServerService,
  'controller-manager': controllerManagerService,
  scheduler: schedulerService,
  dns: dnsService,
  'cloud-controller-manager': cloudControllerManagerService,
  'ingress-controller': ingressControllerService,
  'metrics-server': metricsServerService,
  recorder: recorderService,
  dashboard: dashboardService,
  'container-runtime': containerRuntimeService,
  'pod-network': podNetworkService,
  kubelet: kubeletService,
  'kube-proxy': kubeProxyService,
  'volume-provisioner': volumeProvisionerService,
  'log-collector': logCollectorService,
};
