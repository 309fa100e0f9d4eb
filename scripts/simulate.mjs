// Runs the simulators on the built packages: pnpm simulate --help
import { importSimulator } from './import-simulator.mjs';

await importSimulator('main');
