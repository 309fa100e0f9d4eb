/** The two places where `joinCluster` can run the member. Pass this to `test.for`, with `thread: $thread` in the title. */
export const modes: readonly { readonly thread: boolean }[] = [{ thread: false }, { thread: true }];
