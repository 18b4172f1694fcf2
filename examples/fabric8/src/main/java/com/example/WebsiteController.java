package com.example;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;

/** Keeps a Deployment for each ConfigMap with the label "website", whose key "image" says what to run. */
public record WebsiteController(KubernetesClient client) implements ResourceEventHandler<ConfigMap> {
  private static final long RESYNC_MILLIS = 30_000;

  /** Runs until the result is closed. A failed write is tried again with the next resync. */
  public AutoCloseable start() {
    return client.configMaps().inAnyNamespace().withLabel("website").inform(this, RESYNC_MILLIS);
  }

  @Override
  public void onAdd(ConfigMap site) {
    var name = site.getMetadata().getName();
    var deployment = new DeploymentBuilder()
        .withNewMetadata().withNamespace(site.getMetadata().getNamespace()).withName(name).endMetadata()
        .withNewSpec()
        .withReplicas(2)
        .withNewSelector().addToMatchLabels("website", name).endSelector()
        .withNewTemplate()
        .withNewMetadata().addToLabels("website", name).endMetadata()
        .withNewSpec().addNewContainer().withName("web").withImage(site.getData().get("image")).endContainer().endSpec()
        .endTemplate()
        .endSpec()
        .build();
    deployment.addOwnerReference(site);
    client.resource(deployment).serverSideApply();
  }

  @Override
  public void onUpdate(ConfigMap before, ConfigMap site) {
    onAdd(site);
  }

  @Override
  public void onDelete(ConfigMap site, boolean finalStateUnknown) {
    // The garbage collector removes the Deployment with its owner.
  }
}
