/** The part of the diagram that the user has selected. */
export type Selection =
  | { readonly type: 'node'; readonly id: string }
  | { readonly type: 'link'; readonly a: string; readonly b: string }
  | { readonly type: 'message'; readonly id: number };
