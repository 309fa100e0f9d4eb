import type { Alarms } from './alarms.js';
import type { Contacts } from './contacts.js';
import type { Context } from './context.js';
import type { Fence } from './fence.js';
import type { Handover } from './handover.js';
import type { Lookups } from './lookups.js';
import type { Members } from './members.js';
import type { Occupants } from './occupants.js';
import type { Seeker } from './seeker.js';
import type { Standing } from './standing.js';
import type { Survey } from './survey.js';

/** The stateful parts of an autopilot, for the functions that work with several of them. */
export interface Parts {
  readonly context: Context;
  readonly alarms: Alarms;
  readonly contacts: Contacts;
  readonly fence: Fence;
  readonly handover: Handover;
  readonly lookups: Lookups;
  readonly members: Members;
  readonly occupants: Occupants;
  readonly seeker: Seeker;
  readonly standing: Standing;
  readonly survey: Survey;
}
