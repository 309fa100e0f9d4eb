const port = Number(process.env['PORT'] ?? 7000);

export const raftAddressOf = (instance: number): string => `127.0.0.1:${port + instance}`;
export const httpPortOf = (instance: number): number => port + 100 + instance;
