import { engineProblem, untrustedByEngine } from './engine-problems.ts';

const linesShownMax = 12;
const otherImage = 'or name a ready image with --driver-image';

/** The first that matches the output names the cause. */
const causes: readonly (readonly [RegExp, string])[] = [
  [
    /toomanyrequests|429 Too Many Requests/i,
    `Docker Hub limits the pulls from your address; run docker login, ${otherImage}`,
  ],
  [
    /error getting credentials/i,
    "Docker's credential helper has failed; check credsStore in ~/.docker/config.json, or run docker logout",
  ],
  [untrustedByEngine[0], `${untrustedByEngine[1]}, ${otherImage}`],
  [
    /Certificate verification failed/,
    `the certificate of Debian's mirror is not trusted; behind a proxy that inspects TLS, name the file of its CA in NODE_EXTRA_CA_CERTS, ${otherImage}`,
  ],
  [
    /failed to resolve source metadata|pull access denied|registry-1\.docker\.io|auth\.docker\.io/i,
    `the engine cannot pull the base images from Docker Hub; check its network, proxy and registry mirror, ${otherImage}`,
  ],
  [/is not valid yet/, "the engine's clock is behind; restart the engine or its virtual machine"],
  [
    /Failed to fetch|Temporary failure resolving|Unable to locate package/,
    `containers cannot reach Debian's packages; check the engine's DNS, and "proxies" in ~/.docker/config.json, ${otherImage}`,
  ],
];

/** The instruction that a line of `docker build` announces, with BuildKit, the classic builder or Podman. */
export function stepOf(line: string): string | undefined {
  const [, classic, buildKit] =
    /^(?:(?:Step|\[\d+\/\d+\] STEP) \d+\/\d+ ?: (.+)|#\d+ \[(?:\S+ +)?\d+\/\d+\] (.+))/.exec(line) ?? [];
  const instruction = classic ?? buildKit ?? '';
  if (/^(FROM base\b|COPY .*host-cas)/.test(instruction)) return undefined;
  if (instruction.startsWith('FROM ')) return 'pulling the base images';
  if (instruction.startsWith('RUN apt-get ')) return "installing Debian's packages";
  if (instruction.startsWith('COPY ')) return 'copying Node and Orrery';
  if (instruction.includes('warm-cache.sh')) return "compiling Orrery's code";
  return undefined;
}

/** Why a build with this output has failed, the cure, and its last lines. */
export function buildProblem(output: readonly string[], platform: NodeJS.Platform): string {
  const full = output.find((line) => /no space left on device|enough free space/i.test(line));
  if (full !== undefined) return engineProblem(`no space left on device: ${full}`, platform);
  const cause = causes.find(([pattern]) => output.some((line) => pattern.test(line)))?.[1];
  const last = output.filter((line) => line.trim() !== '').slice(-linesShownMax);
  const summary = `cannot build the driver's image: ${cause ?? `try again, ${otherImage}`}`;
  return [summary, ...last.map((line) => `  ${line}`)].join('\n');
}
