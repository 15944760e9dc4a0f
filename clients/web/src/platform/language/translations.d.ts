// Declares the modules that clients/web/plugins/messages.ts generates from the folders in `messages/`.

declare module 'virtual:translations' {
  type Translation = Pick<import('./language.ts').Language, 'catalogs' | 'translate'>;

  /** Maps the tag of every language except English to a function that loads its translation. */
  export const translations: Readonly<Record<string, () => Promise<Translation>>>;

  /** Lists every language with its native name. The name also says if a model made the translation. */
  export const languageNames: readonly (readonly [tag: string, name: string])[];
}

/** The pseudo-locales, which only the gallery of sample screens uses. */
declare module 'virtual:translations/pseudo' {
  export { translations } from 'virtual:translations';
}
