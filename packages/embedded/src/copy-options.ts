/** Lets the caller reuse its object while the library loads. Other values are left for the validation to describe. */
export function copyOptions<Options>(options: Options): Options {
  return options && Object.getPrototypeOf(options) === Object.prototype ? { ...options } : options;
}
