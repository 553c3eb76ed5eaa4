export function installPackages(missing: { commands: string[]; apt: string[]; brew: string[] }[]): void;
