import type { Plugin } from 'rolldown';

export function makePage(plugins?: readonly Plugin[]): Promise<string>;
export function makeScript(source: string, options: { readonly keepNames?: boolean }): Promise<string>;
