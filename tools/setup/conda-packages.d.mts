export function useCondaPackages(root: string): void;
export function condaInstaller(): string | undefined;
