/** Go's programs compile for much longer than they run, and share compiled packages only where their flags are the same. */
const flags = `'-gcflags=all=-N -l -dwarf=false' '-ldflags=-s -w' -buildvcs=false`;

/** Sets the environment variables with which all tests build and run Go's programs. */
export function provideGoSettings(): void {
  // Fewer collections in the programs that end soon: the compiler, esbuild, kubectl.
  process.env.GOGC ??= '400';
  // With a C compiler on the host, Go would compile C for its standard library, and link with it.
  process.env.CGO_ENABLED ??= '0';
  if (!process.env.GOFLAGS?.startsWith(flags)) process.env.GOFLAGS = `${flags} ${process.env.GOFLAGS ?? ''}`;
}
