import type { Alarms } from './alarms.js';
import type { Fence } from './fence.js';
import type { Handover } from './handover.js';
import type { Seeker } from './seeker.js';
import type { Sources } from './sources.js';
import type { Standing } from './standing.js';
import type { Survey } from './survey.js';

/** The stateful parts of an autopilot, for the functions that work with several of them. */
export interface Parts extends Sources {
  readonly alarms: Alarms;
  readonly fence: Fence;
  readonly handover: Handover;
  readonly seeker: Seeker;
  readonly standing: Standing;
  readonly survey: Survey;
}
