// The survey's baseline for raft-client: parses a file of JSON Lines, and prints it again.
import { readFileSync } from 'node:fs';

const lines = readFileSync(process.argv[2], 'utf8').trim().split('\n');
console.log(lines.map((line) => JSON.stringify(JSON.parse(line))).join('\n'));
