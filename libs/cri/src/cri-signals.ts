const named = `ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR QUIT SEGV STKFLT STOP SYS TERM TRAP
  TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ RTMIN`;

/** In the order of CRI's numbers, which begin with 1 and are not the kernel's. */
const signals = [
  ...named.split(/\s+/),
  ...Array.from({ length: 15 }, (_, at) => `RTMIN+${at + 1}`),
  ...Array.from({ length: 14 }, (_, at) => `RTMAX-${14 - at}`),
  'RTMAX',
].map((name) => `SIG${name}`);

/** `undefined` for 0, which leaves the choice to the runtime. */
export function signalName(signal: number): string | undefined {
  return signals[signal - 1];
}

/** CRI's number for `SIGTERM`, `TERM` or `SIGRTMIN+3`; 0 for other texts. */
export function criSignal(name: string): number {
  return signals.indexOf(name.toUpperCase().replace(/^(SIG)?/, 'SIG')) + 1;
}
