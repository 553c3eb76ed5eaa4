export function requireServer(name: string): string;
export function debianMirror(): string | undefined;
export function prepareApt(mirror: string, work: string): string[];
