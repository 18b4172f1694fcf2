export function returningFilesToCaller<T>(root: string, work: () => Promise<T>): Promise<T>;
