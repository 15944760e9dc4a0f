// Stores the person's choice of language. The choice is never encrypted, because the unlock page needs it.

export const LANGUAGE_CHOICE = 'rockpool-language';

/** Returns the chosen language tag, or an empty string if the browser's languages decide. */
export function chosenLanguage(): string {
  try {
    return localStorage.getItem(LANGUAGE_CHOICE) ?? '';
  } catch {
    // The browser blocks storage, which a later screen reports.
    return '';
  }
}

/** Stores the choice, which takes effect at the next page load. Returns false if the choice could not be stored. */
export function chooseLanguage(tag: string): boolean {
  try {
    if (tag === '') localStorage.removeItem(LANGUAGE_CHOICE);
    else localStorage.setItem(LANGUAGE_CHOICE, tag);
    return true;
  } catch {
    return false;
  }
}
