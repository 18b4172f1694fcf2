import { UsageError } from '@orrery/cluster/basics';

/** Before changing it, run `test/go-clock` with it: the added files also rely on what no edit checks. */
const goVersion = '1.27';

/** The text must occur exactly so many times. `$&` stands for it. No edit adds a line, so stack traces stay right. */
type Edit = readonly [text: string, replacement: string, count?: number];

const onCluster = 'if callersClock() == clusterTime';

/** By path below `GOROOT/src`. They call the files of `apps/orrery/go-clock`. */
const edits: Readonly<Record<string, readonly Edit[]>> = {
  'runtime/time.go': [['//go:linkname timeSleep time.Sleep', '//go:linkname timeSleep time.realSleep']],
  'time/time.go': [
    ['func Now() Time {', 'func realNow() Time {'],
    ['runtimeNano()-startNano', 't.ownClockNow()', 2],
    ['if t.wall&u.wall&hasMonotonic != 0 {', '$& u.ext = u.monoOnClockOf(t)', 5],
  ],
  'time/sleep.go': [
    ['func Sleep(d Duration)', 'func realSleep(d Duration)'],
    // In what is padding to the runtime, which allocates the real timers.
    ['initTimer bool', 'initTimer, isCluster bool'],
    ['<- Now().Add(', '<- realNow().Add('],
    ['func NewTimer(d Duration) *Timer {', `$& ${onCluster} { return newClusterTimer(d, 0, nil) }`],
    ['func AfterFunc(d Duration, f func()) *Timer {', `$& ${onCluster} { return newClusterTimer(d, 0, f) }`],
    ['func (t *Timer) Stop() bool {', '$& if t.isCluster { return clusterTimerOf(t).stop() }'],
    ['func (t *Timer) Reset(d Duration) bool {', '$& if t.isCluster { return clusterTimerOf(t).reset(d, 0) }'],
  ],
  'time/tick.go': [
    ['initTicker bool', 'initTicker, isCluster bool'],
    [
      'func NewTicker(d Duration) *Ticker {',
      `$& ${onCluster} && d > 0 { return (*Ticker)(unsafe.Pointer(newClusterTimer(d, d, nil))) }`,
    ],
    ['func (t *Ticker) Stop() {', '$& if t.isCluster { clusterTimerOf(t).stop(); return }'],
    ['func (t *Ticker) Reset(d Duration) {', '$& if t.isCluster && d > 0 { clusterTimerOf(t).reset(d, d); return }'],
  ],
  'context/context.go': [['d time.Time, cause error) (Context, CancelFunc) {', '$& d = time.OrreryRealDeadline(d)']],
  'net/http/roundtrip.go': [['return t.roundTrip(req)', 'return t.orreryRoundTrip(req)']],
};

/**
 * The edited files to which their package's additions are appended. The overlay must have no new file: tools such as controller-gen open what
 * `go list` reports, and know nothing of overlays.
 */
export const extendedFiles: readonly string[] = ['runtime/time.go', 'time/sleep.go', 'net/http/roundtrip.go'];

/** The edited files by path. `version` is `GOVERSION`. Throws `UsageError`. */
export function editStandardLibrary(version: string, read: (path: string) => string): Record<string, string> {
  if (!version.startsWith(`go${goVersion}.`))
    throw new UsageError(`orrery go-clock supports the releases of Go ${goVersion}, not ${version}`);
  const files: Record<string, string> = {};
  for (const [path, list] of Object.entries(edits)) {
    let source = read(path);
    for (const [text, replacement, count = 1] of list) {
      if (source.split(text).length !== count + 1)
        throw new UsageError(`${path} of this ${version} is not as orrery go-clock knows it, at "${text}"`);
      source = source.replaceAll(text, replacement);
    }
    files[path] = source;
  }
  return files;
}
