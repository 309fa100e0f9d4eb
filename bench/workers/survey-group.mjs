// Runs one group of the survey, and emits each result.
import { emit, serve } from '../../scripts/child.mjs';
import { groups } from '../survey/groups.mjs';
import { Survey } from '../survey/measuring.mjs';

/** @type {import('../survey/measuring.mjs').Settings} */
const settings = JSON.parse(process.argv[2]);

serve({ run: () => groups[settings.group](new Survey(settings, emit)) });
