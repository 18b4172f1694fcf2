import com.github.dockerjava.api.model.Capability;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;

/** Usage: Main IMAGE SCRIPT. Runs the shell script with a cluster's kubeconfig on standard input. */
class Main {
  public static void main(String[] args) throws Exception {
    var image = args[0];

    var cluster = new GenericContainer<>(image).withExposedPorts(6443)
        .withCreateContainerCmdModifier(create -> create.getHostConfig()
            .withCapAdd(Capability.SYS_ADMIN, Capability.NET_ADMIN, Capability.SYS_PTRACE)
            .withSecurityOpts(List.of("seccomp=unconfined", "apparmor=unconfined"))
            .withDeviceCgroupRules(List.of("c 10:200 rwm")))
        .waitingFor(Wait.forLogMessage("Orrery is ready\n", 1));
    cluster.start();
    var kubeconfig = cluster.execInContainer("cat", ".orrery/kubeconfig").getStdout()
        .replace(":6443", ":" + cluster.getMappedPort(6443));

    var script = new ProcessBuilder("sh", "-ec", args[1], "sh", cluster.getContainerId())
        .inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE).start();
    try (var input = script.outputWriter()) {
      input.write(kubeconfig);
    }
    var exitCode = script.waitFor();
    cluster.stop();
    System.exit(exitCode);
  }
}
