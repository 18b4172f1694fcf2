import { tryParseJson } from '@orrery/runtime';

/**
 * The scripts that stand between this service and a container, so that the container outlives the service: no memory to speak of, and
 * all that they know goes into files of the container's folder. Arguments: runc, its state folder, the container's id.
 */

/** Marks our scripts in the process list. */
export const shimName = 'orrery-shim';

const runContainer =
  '"$RUNC" --root "$STATE" --log "$PWD/runc.log" --log-format json run $KEEP --bundle bundle --pid-file "$PWD/pid" "$ID"';
/** Without a code, the part of the shim that waited was killed. */
const recordExit = '[ -n "$code" ] || code=255; echo $code >exit.new; mv exit.new exit';
/** Keeps the fifo open for writing, so that input ends when we say so and not when a client leaves. */
const holdStdin = 'sleep 2147483647 >stdin & echo $! >stdin-holder';

const intoFiles = `${runContainer} <"$INPUT" >>stdout 2>>stderr; code=$?`;
/** A container that opens /dev/stdout anew would truncate a file. A pipeline does not report the exit code of its first command. */
const throughPipes = `code=$({ { { ${runContainer} <"$INPUT" 2>&1 >&3 3>&- 4>&-; echo $? >&4; } | cat >>stderr; } 3>&1 | cat >>stdout; } 4>&1)`;

interface ShimOptions {
  readonly tty: boolean;
  readonly stdin: boolean;
  readonly keep: boolean;
  /** The OCI runtime gives its own output to the container. runc puts pipes in between. */
  readonly needsPipes: boolean;
}

/** The shim notes its id itself as well: the service may be killed before it has. */
export function shimScript(options: ShimOptions): string {
  return `printf $$ 1<>shim; export RUNC="$1" STATE="$2" ID="$3" KEEP=${options.keep ? '--keep' : ''}; ${runToEnd(options)}`;
}

function runToEnd({ tty, stdin, needsPipes }: ShimOptions): string {
  if (tty)
    // The terminal that runc needs on its own side comes from `script`; the container's is made by runc.
    return `${holdStdin}; script -qefc 'exec ${runContainer}' /dev/null <stdin >>stdout 2>>stderr; code=$?; kill $(cat stdin-holder); ${recordExit}`;
  const run = needsPipes ? throughPipes : intoFiles;
  if (stdin) return `${holdStdin}; INPUT=stdin; ${run}; kill $(cat stdin-holder) 2>/dev/null; ${recordExit}`;
  return `INPUT=/dev/null; ${run}; ${recordExit}`;
}

/** The reason in runc's JSON log, without the words that every line starts with. */
export function lastRuncError(log: string): string | undefined {
  const entries: { level?: string; msg?: string }[] = log.split('\n').map((line) => Object(tryParseJson(line)));
  return entries.findLast(({ level, msg }) => level === 'error' && msg !== undefined)?.msg;
}
