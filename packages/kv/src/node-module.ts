const { process } = globalThis as Partial<Pick<typeof globalThis, 'process'>>;

/** Loads a Node.js built-in module; undefined in browsers. A static import would break browser bundles. */
export const nodeModule: NodeJS.Process['getBuiltinModule'] | undefined = process?.getBuiltinModule;
