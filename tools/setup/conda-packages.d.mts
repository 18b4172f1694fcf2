export function useCondaPackages(root: string): void;
