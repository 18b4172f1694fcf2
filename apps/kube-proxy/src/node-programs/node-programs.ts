import { PacketFilterError } from '@orrery/packet-filter';
import { CommandNotFoundError, type RunResult, type StreamedProcess, type StreamingProcesses } from '@orrery/runtime';

/** A shell's exit code for a program that is not installed. */
export const notInstalled = 127;

/** Starts programs in a node's network. */
export class NodePrograms {
  /** `prefix`: a command that runs its arguments in the node's network namespace. */
  constructor(
    readonly processes: StreamingProcesses,
    readonly prefix: readonly string[] = [],
  ) {}

  /** The output of a program that must succeed. Throws `PacketFilterError`. */
  async output(command: readonly string[], input?: string): Promise<string> {
    return outputOf(command, await this.attempt(command, input));
  }

  /** Starts a program only after all its input has arrived: `nft` would apply the half that a killed writer leaves. Throws `PacketFilterError`. */
  async feed(command: readonly string[], lines: readonly string[]): Promise<void> {
    if (lines.length === 0) return;
    const ifWhole = 'text=$(cat); case $text in *"#end") printf "%s\\n" "$text" | sed \\$d | "$@";; *) exit 1;; esac';
    outputOf(command, await this.attempt(['sh', '-c', ifWhole, 'sh', ...command], `${lines.join('\n')}\n#end`));
  }

  async attempt(command: readonly string[], input?: string): Promise<RunResult> {
    const [program = '', ...args] = [...this.prefix, ...command];
    try {
      return await this.processes.run(program, args, input === undefined ? {} : { input });
    } catch (error) {
      if (!(error instanceof CommandNotFoundError)) throw error;
      return { exitCode: notInstalled, stdout: '', stderr: error.message };
    }
  }

  stream(command: readonly string[]): Promise<StreamedProcess> {
    const [program = '', ...args] = [...this.prefix, ...command];
    return this.processes.stream(program, args);
  }

  /** Sets a kernel parameter below `/proc/sys/net`. Throws `PacketFilterError`. */
  async setParameter(path: string, value: number): Promise<void> {
    await this.output(['tee', `/proc/sys/net/${path}`], String(value));
  }
}

/** A program may complain once for each of many thousand rules. */
const complaintLengthMax = 2000;

function outputOf(command: readonly string[], { exitCode, stdout, stderr }: RunResult): string {
  if (exitCode !== 0) throw new PacketFilterError(command.join(' '), stderr.slice(0, complaintLengthMax));
  return stdout;
}
