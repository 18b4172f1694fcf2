export function onPath(program: string, moreFolders?: readonly string[]): string | undefined;
