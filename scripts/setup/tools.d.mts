export function requireBrowser(): string;
export function requirePostgres(): string;
export function requireTools(...tools: { commands: string[]; apt: string[]; brew: string[] }[]): void;
