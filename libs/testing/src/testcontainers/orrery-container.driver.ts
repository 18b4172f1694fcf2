import { containerPrivileges, engineFactsOf, rootlessObstacle } from '@orrery/cluster/basics';
import { errorMessage } from '@orrery/runtime';
import { GenericContainer, getContainerRuntimeClient, ImageName, Wait } from 'testcontainers';
import { runOrrery } from '../real-cluster/orrery-command.driver.ts';
import { apiPort, execIn, StartedOrreryContainer } from './started-orrery-container.driver.ts';

/** A first start on a busy engine, or from a large snapshot file, takes longer than Testcontainers' minute. */
const startupTimeoutMs = 180_000;
const outputKeptMax = 4096;

/**
 * A cluster with real containers in one Docker container, with all methods of Testcontainers' `GenericContainer`. `new OrreryContainer(image)` runs
 * that image. Without one it runs `$ORRERY_DRIVER_IMAGE`, or the image that the `docker` command builds on first use.
 */
export class OrreryContainer extends GenericContainer {
  private flags: readonly string[] = [];
  private createdId: string | undefined;

  /** Without `image`, `start()` uses that of `orrery driver-image`. */
  constructor(private readonly image?: string) {
    super(image ?? 'orrery');
    // Without the optional capabilities: an engine that lacks one would reject the container.
    const { capabilities, securityOptions, deviceCgroupRules } = containerPrivileges;
    this.hostConfig.CapAdd = [...capabilities];
    this.hostConfig.SecurityOpt = [...securityOptions];
    this.hostConfig.DeviceCgroupRules = [...deviceCgroupRules];
    this.withExposedPorts(apiPort)
      .withWaitStrategy(Wait.forLogMessage('Orrery is ready'))
      .withStartupTimeout(startupTimeoutMs);
  }

  /** Adds flags of `orrery up`, such as `'--nodes', '2'`. Paths in them are those of the container. */
  withFlags(...flags: string[]): this {
    return this.withCommand([...this.flags, ...flags]);
  }

  /** Replaces all flags of `orrery up` that were given so far. */
  override withCommand(flags: string[]): this {
    this.flags = flags;
    return this;
  }

  /** Resolves when the nodes are Ready. If the cluster does not start, the error ends with the container's output. */
  override async start(): Promise<StartedOrreryContainer> {
    if (this.image === undefined) {
      const { image } = await runOrrery<{ image: string }>('driver-image', []);
      // The engine has it under this name. With `TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX`, parsing would put a mirror before it.
      this.imageName = Object.assign(ImageName.fromString(image), { string: image });
      this.createOpts.Image = image;
    }
    const client = await getContainerRuntimeClient();
    const { host } = client.info.containerRuntime;
    super.withCommand([...this.flags, ...[host, ...this.networkAliases].map((name) => `--tls-san=${name}`)]);
    const started = await this.explainingFailure(() => super.start()).catch(async (cause: unknown) => {
      const info = await client.container.dockerode.info().catch(() => ({}));
      const obstacle = rootlessObstacle(engineFactsOf(info));
      throw obstacle ? new Error(`${obstacle}\n${errorMessage(cause)}`, { cause }) : cause;
    });
    return new StartedOrreryContainer(started, await execIn(started, ['cat', '/var/lib/orrery/.orrery/kubeconfig']));
  }

  protected override async containerCreated(id: string): Promise<void> {
    this.createdId = id;
  }

  /** Testcontainers reports only what it waited for. It removes a container that fails after its ports were bound, and leaves one that fails before. */
  private async explainingFailure<Result>(start: () => Promise<Result>): Promise<Result> {
    const { logConsumer } = this;
    let output = '';
    this.createdId = undefined;
    this.logConsumer = (stream) => {
      stream.on('data', (chunk) => {
        output = `${output}${chunk}`.slice(-outputKeptMax);
      });
      return logConsumer?.(stream);
    };
    try {
      return await start();
    } catch (cause) {
      if (this.createdId) output = await removeExited(this.createdId).catch(() => output);
      throw output ? new Error(`${errorMessage(cause)}; the container printed:\n${output.trim()}`, { cause }) : cause;
    } finally {
      this.logConsumer = logConsumer;
    }
  }
}

/** Resolves with the end of its output. Rejects if it has gone, or still runs. */
async function removeExited(id: string): Promise<string> {
  const container = (await getContainerRuntimeClient()).container.getById(id);
  if ((await container.inspect()).State.Running) throw new Error(`container ${id} is running`);
  const frames = await container.logs({ stdout: true, stderr: true, tail: 20 });
  await container.remove({ v: true });
  let output = '';
  // Each frame has a header of eight bytes, which ends with its length.
  for (let at = 8; at <= frames.length; at += frames.readUInt32BE(at - 4) + 8)
    output += frames.toString('utf8', at, at + frames.readUInt32BE(at - 4));
  return output;
}
