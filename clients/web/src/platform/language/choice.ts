// The language that the person chose. It is never encrypted, because the page that asks to unlock needs it.

export const LANGUAGE_CHOICE = 'rockpool-language';

/** Empty if the browser decides. */
export function chosenLanguage(): string {
  try {
    return localStorage.getItem(LANGUAGE_CHOICE) ?? '';
  } catch {
    // The browser forbids storage; a later screen says so.
    return '';
  }
}

/** Takes effect when the page is loaded next. False if it could not be stored. */
export function chooseLanguage(tag: string): boolean {
  try {
    if (tag === '') localStorage.removeItem(LANGUAGE_CHOICE);
    else localStorage.setItem(LANGUAGE_CHOICE, tag);
    return true;
  } catch {
    return false;
  }
}
