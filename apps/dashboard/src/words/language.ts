import { events as eventsEn } from './events.en.js';
import type { EventWords } from './events.en.js';
import { events as eventsZh } from './events.zh.js';
import { lessons as lessonsEn } from './lessons.en.js';
import { lessons as lessonsZh } from './lessons.zh.js';
import { scenarios } from './scenarios.zh.js';
import { ui as uiEn } from './ui.en.js';
import type { UiWords } from './ui.en.js';
import { ui as uiZh } from './ui.zh.js';

export type Language = 'en' | 'zh';

export interface Words {
  readonly language: Language;
  readonly ui: UiWords;
  readonly events: EventWords;
  readonly lessons: typeof lessonsEn;
  /** Translated scenario descriptions, by name. Empty for English, which the scripts are written in. */
  readonly scenarios: Readonly<Record<string, string>>;
}

export const languages: Readonly<Record<Language, Words>> = {
  en: { language: 'en', ui: uiEn, events: eventsEn, lessons: lessonsEn, scenarios: {} },
  zh: { language: 'zh', ui: uiZh, events: eventsZh, lessons: lessonsZh, scenarios },
};
