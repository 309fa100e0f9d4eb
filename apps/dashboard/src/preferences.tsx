import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { UiWords } from './words/ui.en.js';
import type { Language } from './words/language.js';

type Theme = 'light' | 'dark';

/** State that is saved in `localStorage` if possible. Some browsers deny storage to `file:` pages. */
function useStoredState<T extends string>(name: string, first: () => T): [T, (value: T) => void] {
  const [value, setValue] = useState<T>(() => {
    try {
      return (localStorage.getItem(name) as T | null) ?? first();
    } catch {
      return first();
    }
  });
  const change = (next: T): void => {
    setValue(next);
    try {
      localStorage.setItem(name, next);
    } catch {
      // Without storage, the value lasts until the page is closed.
    }
  };
  return [value, change];
}

export function useLanguage(): [Language, (language: Language) => void] {
  const [language, setLanguage] = useStoredState<Language>('raft-language', () =>
    navigator.language.startsWith('zh') ? 'zh' : 'en',
  );
  useEffect(() => void (document.documentElement.lang = language === 'zh' ? 'zh-CN' : 'en'), [language]);
  return [language, setLanguage];
}

function useTheme(): [Theme, (theme: Theme) => void] {
  const [theme, setTheme] = useStoredState<Theme>('raft-theme', () =>
    matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light',
  );
  useEffect(() => void (document.documentElement.dataset['theme'] = theme), [theme]);
  return [theme, setTheme];
}

interface PreferenceButtonsProps {
  readonly language: Language;
  readonly setLanguage: (language: Language) => void;
  readonly ui: UiWords;
}

/** The buttons that toggle the theme and the language. */
export function PreferenceButtons({ language, setLanguage, ui }: PreferenceButtonsProps): JSX.Element {
  const [theme, setTheme] = useTheme();
  return (
    <>
      <button type="button" class="quiet" onClick={() => setTheme(theme === 'dark' ? 'light' : 'dark')}>
        {theme === 'dark' ? ui.light : ui.dark}
      </button>
      <button
        type="button"
        class="quiet"
        lang={language === 'en' ? 'zh-CN' : 'en'}
        aria-label={ui.languageLabel}
        onClick={() => setLanguage(language === 'en' ? 'zh' : 'en')}
      >
        {ui.language}
      </button>
    </>
  );
}
