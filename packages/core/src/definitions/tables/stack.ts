// A command that recurses without end overflows the stack at a different place on each member, often inside `db`. That must only
// reject the command. But `db` also migrates rows and verifies index entries, and keeps what it finds. An overflow there would look
// like a failed migration, which stops the member, or like an outdated entry, which is deleted. If the application's function
// catches the overflow, it even returns a wrong value. So that work begins only if the stack has space for it.
//
// Code that rewords an error makes the same check first, so that all members reject the command with the same message.

/** 128 KiB, about an eighth of the default stack of Node.js. */
const RESERVE: readonly unknown[] = Array.from({ length: 16_384 });

/** Throws the engine's stack overflow error if the stack is nearly full. Takes several times as long as migrating a small row. */
export function requireStackSpace(): void {
  Reflect.apply(ignore, undefined, RESERVE);
}

function ignore(): void {}
