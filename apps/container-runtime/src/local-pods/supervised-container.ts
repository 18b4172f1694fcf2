import type { SupervisedContainer, SupervisedProcess } from '@orrery/service';
import type { HostProcess } from '../local-process/host-process.driver.ts';
import type { Invocation, ProcessLauncher } from '../local-process/process-launcher.ts';
import type { LocalSandbox } from './local-sandbox.ts';

/** What a mapping's supervisor gets of a container whose command has reached the binary. */
export function supervisedContainer(
  {
    launcher,
    sandbox,
  }: { readonly launcher: ProcessLauncher; readonly sandbox: Pick<LocalSandbox, 'record' | 'dial'> },
  invocation: Invocation,
  stopped: AbortSignal,
): SupervisedContainer {
  return {
    pod: sandbox.record.config.metadata?.name ?? '',
    env: invocation.env,
    stopped,
    connect: sandbox.dial,
    async spawn(env, print): Promise<SupervisedProcess> {
      const process = await launcher.spawn({ ...invocation, env });
      process.send([]);
      return { kill: () => process.signal('SIGKILL'), exited: printUntilExit(process, print) };
    },
  };
}

async function printUntilExit(process: HostProcess, print: (text: string) => void): Promise<number> {
  const decoders = { stdout: new TextDecoder(), stderr: new TextDecoder() };
  for await (const { to, bytes } of process.output()) print(decoders[to].decode(bytes, { stream: true }));
  return process.exited;
}
