import { packageLevels } from './levels.js';
import { serveTasks } from './tasks.js';

serveTasks(packageLevels);
