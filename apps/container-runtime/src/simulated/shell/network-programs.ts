import type { Connection, Peer } from '../pod-network-view.ts';
import { responseOf } from '../simulated-network.ts';
import { parseUrl, portOf, readArguments, urlOf } from './network-arguments.ts';
import { fail, type Process, type Program } from './process.ts';
import { realCurl } from './real-curl.ts';
import { realNc } from './real-nc.ts';
import { NotSupported } from './real-request.ts';
import { realWget, saveDownload } from './real-wget.ts';
import { output } from './redirection.ts';
import { type PrintStep, print, type Steps } from './shell-world.ts';

/** Programs that speak to the simulated network, with the output and the exit codes of busybox, and of curl. */
export const networkPrograms: Readonly<Record<string, Program>> = {
  async *wget(argv, process) {
    const args = readArguments('wget', argv);
    if (await isLocal(args.rest, process)) return yield* really('wget', realWget(args, process), process);
    const { flags, values, rest } = args;
    const url = urlOf(rest[0] ?? '');
    const asked = (rest[0] ?? '').replace(/^\w+:\/\//, '').replace(/\/.*$/, '');
    const quiet = flags.has('q');
    const connection = await connect(url, process);
    if (connection.address === undefined) return yield* fail(`wget: bad address '${asked}'\n`, 1);
    if (!quiet) yield print(`Connecting to ${asked} (${connection.address}:${portOf(url)})\n`, 'stderr');
    if (connection.peer === undefined) {
      return yield* fail(`wget: can't connect to remote host (${connection.address}): ${problemOf(connection)}\n`, 1);
    }
    const { status, body } = request(connection.peer, values.has('post-data') ? 'POST' : 'GET', url);
    if (status >= 400) return yield* fail(`wget: server returned error: HTTP/1.1 ${status}\n`, 1);
    return yield* saveDownload(body, args, process);
  },
  async *curl(argv, process) {
    const args = readArguments('curl', argv);
    if (await isLocal(args.rest, process)) return yield* really('curl', realCurl(args, process), process);
    const { flags, values, rest } = args;
    const url = urlOf(rest[0] ?? '');
    const complains = !flags.has('s') || flags.has('S');
    const connection = await connect(url, process);
    if (connection.address === undefined)
      return yield* fail(complains ? `curl: (6) Could not resolve host: ${url.hostname}\n` : '', 6);
    if (connection.peer === undefined) {
      const where = `${url.hostname} port ${portOf(url)}`;
      if (connection.silence)
        return yield* fail(complains ? `curl: (28) Failed to connect to ${where}: ${problemOf(connection)}\n` : '', 28);
      return yield* fail(
        complains ? `curl: (7) Failed to connect to ${where} after 0 ms: Could not connect to server\n` : '',
        7,
      );
    }
    const sends = [...values.keys()].some((option) => /^(d|F|json|data-.*)$/.test(option));
    const method = values.get('X') ?? (flags.has('I') ? 'HEAD' : sends ? 'POST' : 'GET');
    const { status, body } = request(connection.peer, method, url);
    const fails = flags.has('f') && status >= 400;
    const shown = flags.has('I') ? { ...body, madeUp: true } : body;
    if (!fails && (yield* output(shown, values.get('o') ?? '-', process)) !== 0) return 23;
    yield print((values.get('w') ?? '').replaceAll('%{http_code}', `${status}`).replaceAll('\\n', '\n'));
    return fails ? yield* fail(complains ? `curl: (22) The requested URL returned error: ${status}\n` : '', 22) : 0;
  },
  async *nc(argv, process) {
    const args = readArguments('nc', argv);
    if (
      !args.flags.has('l') &&
      (await isLocal(
        args.rest.map((host, at) => `${host}:${Number.parseInt(args.rest[at + 1] ?? '', 10)}`),
        process,
      ))
    )
      return yield* really('nc', realNc(args, process), process);
    const { flags, rest } = args;
    if (flags.has('l')) {
      yield { do: 'sleep', duration: 'forever' };
      return 0;
    }
    const [host = '', port = ''] = rest;
    const connection = await connect(urlOf(`${host}:${port}`), process, flags.has('u') ? 'UDP' : 'TCP');
    if (connection.address === undefined) return yield* fail(`nc: bad address '${host}'\n`, 1);
    const { address, peer } = connection;
    if (peer === undefined)
      return yield* fail(`nc: can't connect to remote host (${address}): ${problemOf(connection)}\n`, 1);
    if (flags.has('v')) yield print(`${host} (${address}:${port}) open\n`, 'stderr');
    return 0;
  },
  async *nslookup(args, process) {
    const host = args.find((arg) => !arg.startsWith('-')) ?? '';
    const resolvConf = new TextDecoder().decode(await process.world.files.read('/etc/resolv.conf'));
    const server = /^nameserver (\S+)/m.exec(resolvConf)?.[1] ?? '127.0.0.1';
    yield print(`Server:\t\t${server}\nAddress:\t${server}:53\n\n`);
    const { addresses, isSimulated } = await process.world.network.resolve(host);
    if (addresses.length === 0 && !isSimulated) needsHost(host, process);
    if (addresses.length === 0) return yield* fail(`** server can't find ${host}: NXDOMAIN\n\n`, 1, 'stdout');
    for (const address of addresses) yield print(`Name:\t${host}\nAddress: ${address}\n`);
    yield print('\n');
    return 0;
  },
};

async function isLocal(addresses: readonly string[], { world: { network } }: Process): Promise<boolean> {
  for (const url of addresses.flatMap((address) => parseUrl(address) ?? [])) {
    if (await network.isLocal(url.hostname, portOf(url))) return true;
  }
  return false;
}

/** Runs a command that connects to a pod with a local binary. */
async function* really(program: string, steps: Steps, { run }: Process): Steps {
  try {
    run.realStatus = yield* steps;
  } catch (error) {
    if (!(error instanceof NotSupported)) throw error;
    const advice = 'map this image to a real binary with --run';
    run.realStatus = yield* fail(
      `${program}: the simulated ${program} does not support ${error.message}; ${advice}\n`,
      2,
    );
  }
  return run.realStatus;
}

async function connect(url: URL, process: Process, protocol?: 'TCP' | 'UDP'): Promise<Connection> {
  const { network } = process.world;
  const { peer, ...failure } = await network.connect(url.hostname, portOf(url), protocol);
  if (peer === undefined || (failure.address === network.ip && isOnlyProcess(peer, process))) {
    if (!failure.isSimulated) needsHost(url.hostname, process);
    return failure;
  }
  if (!responseOf(peer.pod, { method: 'GET', port: peer.port, path: url.pathname }).isScripted)
    process.world.noteAssumption?.(
      `port ${peer.port} of the simulated pod ${peer.pod.hostname} answered, as all its ports do`,
    );
  return { ...failure, peer };
}

/** Nothing can listen in a pod where only this script runs. */
function isOnlyProcess({ pod }: Peer, { world, run }: Process): boolean {
  // After a restore the pod's other containers may be yet to resume, which only a script that checks can wait for.
  if (world.network.isReplaying && !run.branched) return false;
  return world.termination !== undefined && !run.ranUnknown && !run.hasJobs && pod.hasOneProcess?.() === true;
}

function problemOf({ silence }: Connection): string {
  return silence ? `Connection timed out (${silence})` : 'Connection refused';
}

/** A host that is not simulated would probably be reachable in a real cluster. */
function needsHost(host: string, { run }: Process): void {
  run.needs(`the host ${host}`);
}

function request({ pod, port }: Peer, method: string, url: URL): { status: number; body: PrintStep } {
  const { status, body, isScripted } = responseOf(pod, { method, port, path: url.pathname });
  return { status, body: { ...print(body), madeUp: !isScripted } };
}
