/** Copies a plain object, so the caller can reuse it while the library loads. Other values are validated later. */
export function copyOptions<Options>(options: Options): Options {
  return options && Object.getPrototypeOf(options) === Object.prototype ? { ...options } : options;
}
