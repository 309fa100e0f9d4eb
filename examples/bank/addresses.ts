const basePort = Number(process.env['PORT'] ?? 7000);

export const addressOf = (id: string): string => `127.0.0.1:${basePort + Number(id)}`;
export const httpPortOf = (id: string): number => basePort + 100 + Number(id);

/** The first three members. Clients start with them, and discover later members automatically. */
export const founders: Record<string, string> = { 1: addressOf('1'), 2: addressOf('2'), 3: addressOf('3') };
