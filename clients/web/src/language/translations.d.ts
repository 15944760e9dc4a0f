/** Made by clients/web/plugins/messages.ts from the folders in `messages/`. */
declare module 'virtual:translations' {
  type Catalogs = import('./language.ts').Language['catalogs'];

  /** Loads each language but English, by its tag. */
  export const translations: Readonly<Record<string, () => Promise<{ default: Catalogs }>>>;
}
