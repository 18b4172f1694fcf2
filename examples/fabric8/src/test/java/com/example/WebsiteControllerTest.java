package com.example;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.File;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

class WebsiteControllerTest {
  /** Starts a cluster that ends with this JVM. */
  static KubernetesClient startCluster() throws Exception {
    var command = "npx --no-install orrery up --detach --ephemeral --port 0 --json";
    var up = new ProcessBuilder(command.split(" ")).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    assertEquals(0, up.waitFor());
    var kubeconfig = new ObjectMapper().readTree(up.getInputStream()).get("kubeconfig").asString();
    return new KubernetesClientBuilder().withConfig(Config.fromKubeconfig(new File(kubeconfig))).build();
  }

  @Test
  void aWebsiteRunsUntilItIsDeleted() throws Exception {
    try (var client = startCluster(); var controller = new WebsiteController(client).start()) {
      var site = client.resource(new ConfigMapBuilder()
          .withNewMetadata().withNamespace("default").withName("blog").addToLabels("website", "yes").endMetadata()
          .addToData("image", "blog:1")
          .build());
      var deployment = client.apps().deployments().inNamespace("default").withName("blog");

      site.create();
      assertEquals(2, deployment.waitUntilReady(60, SECONDS).getStatus().getReadyReplicas());

      site.delete();
      deployment.waitUntilCondition(Objects::isNull, 60, SECONDS);
    }
  }
}
