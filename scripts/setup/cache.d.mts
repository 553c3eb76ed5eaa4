export function cacheFolder(name: string): string;
export function prepareFolder(home: string, build: (work: string, home: string) => void): void;
