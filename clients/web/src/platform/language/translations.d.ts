// Made by clients/web/plugins/messages.ts from the folders in `messages/`.

declare module 'virtual:translations' {
  type Translation = Pick<import('./language.ts').Language, 'catalogs' | 'translate'>;

  /** Loads each language but English, by its tag. */
  export const translations: Readonly<Record<string, () => Promise<Translation>>>;
}

/** The pseudo-languages, for the gallery. */
declare module 'virtual:translations/pseudo' {
  export { translations } from 'virtual:translations';
}
