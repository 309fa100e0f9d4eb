// Finds removals in the records of tests/api, and allows those that the release notes name under "## Removed":
//
//   - `@raft/core`: `crc32`, and the option `ProposeOptions.onAppended`.
//   - `raft-server`: `--verbose`.
//   - The entry point `@raft/proto/wire`, and the error code `RAFT_BUSY`.
//
// An item that starts with an entry point or a binary, and a colon, applies only to that one.

/** @typedef {ReadonlyMap<string, string>} Records The text of each record, by file name. */

const types = /^declare (?:interface|class) (\w+)(.*)\n((?: .*\n)*)\}/gm;
/** A member of an interface or a class, with the lines that continue it. */
const members = /^ {4}(?:(?:readonly|static|get|set) )*(\w+)\??[:(<].*\n(?: {4}[ })].*\n)*/gm;

/** @param {string} specifier */
const recordOf = (specifier) => `${specifier.replace('@raft/', '').replaceAll('/', '-')}.txt`;

/**
 * Returns the names that the release notes list as removed, each with the entry point or binary that it is limited to.
 * @param {string} notes
 */
function namedRemovals(notes) {
  const section = notes.split(/^## /m).find((text) => text.startsWith('Removed\n')) ?? '';
  return section
    .split(/^- /m)
    .slice(1)
    .flatMap((item) => {
      const [prefix = '', scope] = /^`([^`]+)`:/.exec(item) ?? [];
      return [...item.slice(prefix.length).matchAll(/`([^`]+)`/g)].map(([, name]) => ({ scope, name }));
    });
}

/**
 * Returns the members of an interface or a class, including inherited ones, or `undefined` if there is none.
 * @param {string} name
 * @param {string} file
 * @param {Records} records
 * @returns {string[] | undefined}
 */
function membersOf(name, file, records) {
  const text = records.get(file) ?? '';
  const from = new RegExp(`^import type \\{ ${name} \\} from '(.*)';$`, 'm').exec(text)?.[1];
  if (from !== undefined) return recordOf(from) === file ? undefined : membersOf(name, recordOf(from), records);
  const found = [...text.matchAll(types)].find((match) => match[1] === name);
  if (found === undefined) return undefined;
  const bases = (found[2].match(/\w+/g) ?? []).filter((base) => base !== name);
  return [
    ...[...found[3].matchAll(members)].map(([, member]) => member),
    ...bases.flatMap((base) => membersOf(base, file, records) ?? []),
  ];
}

/**
 * Returns `Type.member` for each member that is gone. The compiler does not notice the removal of an optional one.
 * @param {Records} recorded
 * @param {Records} present
 */
export function removedMembers(recorded, present) {
  return [...recorded].flatMap(([file, text]) =>
    [...text.matchAll(types)].flatMap(([, name, , body]) => {
      const now = membersOf(name, file, present);
      if (now === undefined) return [];
      return [...body.matchAll(members)]
        .filter(([, member]) => !now.includes(member))
        .map(([, member]) => `${name}.${member}`);
    }),
  );
}

/**
 * Returns the records without the removals that the release notes name. An export that still exists stays protected.
 * @param {Records} recorded
 * @param {Records} present
 * @param {string} notes
 * @returns {Records}
 */
export function withoutNamedRemovals(recorded, present, notes) {
  const named = namedRemovals(notes);
  const result = new Map();
  for (const [file, text] of recorded) {
    const now = present.get(file);
    if (now === undefined && named.some(({ scope, name }) => scope === undefined && recordOf(name) === file)) continue;
    /** @type {(name: string, record?: string) => boolean} */
    const isNamed = (name, record = file) =>
      named.some((one) => one.name === name && (one.scope === undefined || recordOf(one.scope) === record));
    const removed = new Set(removedMembers(new Map([[file, text]]), present));
    result.set(
      file,
      text
        .replaceAll(/^export (?:type )?\{ (\w+) \};\n/gm, (line, name) =>
          isNamed(name) && !now?.includes(line) ? '' : line,
        )
        .replaceAll(types, (declaration, name) =>
          declaration.replaceAll(members, (lines, member) =>
            removed.has(`${name}.${member}`) && isNamed(`${name}.${member}`) ? '' : lines,
          ),
        )
        .replaceAll(/^(raft-\w+)[a-z ]* (--[\w-]+).*\n/gm, (line, binary, flag) =>
          isNamed(flag, recordOf(binary)) ? '' : line,
        )
        // The compiler ignores which codes a union has, so any code that still exists can take the place of a removed one.
        .replaceAll(/'(RAFT_\w+)'/g, (quoted, code) => (isNamed(code) ? "'RAFT_TIMEOUT'" : quoted)),
    );
  }
  return result;
}
