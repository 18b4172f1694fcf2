export function npmCommand(
  args: readonly string[],
  host?: Pick<NodeJS.Process, 'env' | 'platform' | 'execPath'>,
): [command: string, args: string[]];
