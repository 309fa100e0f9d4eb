import { getPriority, setPriority } from 'node:os';

// Lets the tests on the real clock have the CPU first. Child processes inherit the priority. At a much lower one, any
// other load on the machine would starve these tests.
setPriority(Math.min(getPriority() + 5, 19));
