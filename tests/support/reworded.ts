/** Replaces the advice in an earlier release's error message with the current wording. */
export const withCurrentWording = (text: string): string =>
  text.replaceAll(
    /pass (`codec: structuredCodec\(\)` from @raft\/core) to defineStateMachine/g,
    'add $1 to the definition',
  );
