export function unpacked(spec: string): Promise<string>;
export function folderOf(spec: string): string;
