const basePort = Number(process.env['PORT'] ?? 7000);

export const addressOf = (id: string): string => `127.0.0.1:${basePort + Number(id)}`;
export const founders = { 1: addressOf('1'), 2: addressOf('2'), 3: addressOf('3') };
