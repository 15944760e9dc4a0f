// The terms in which each system says how Rockpool is added to its desktop.

export type Environment = Readonly<Record<string, string | undefined>>;
export type Command = readonly [program: string, ...args: string[]];

/** The person whose desktop is changed. */
export interface User {
  readonly env: Environment;
  readonly home: string;
  /** Whether a file exists on this computer. */
  exists(path: string): boolean;
}

/** What the desktop starts. */
export interface App {
  /** The program and its arguments; on Windows they begin with Node and its script. A link is appended after `--`, so that it cannot be taken for an option. */
  readonly words: readonly string[];
  /** The desktop does not have the variables of a shell. Windows has the user's variables everywhere, and ignores these. */
  readonly variables: Readonly<Record<string, string>>;
  /** A PNG file of 512 by 512 pixels. */
  readonly iconPath: string;
  /** Its content. Empty if the web client is not built yet. */
  readonly icon: Uint8Array;
}

export type Step =
  | { readonly write: string; readonly content: string | Uint8Array }
  /** A file or a directory, which need not exist. */
  | { readonly remove: string }
  | { readonly makeDirectory: string }
  /** If it fails, the setup fails, unless it has `ifFailed`: what the person is told then, which may be nothing. */
  | { readonly run: Command; readonly ifFailed?: string };

export interface Setup {
  /** The entry that the person can look at afterwards. */
  readonly path: string;
  readonly steps: readonly Step[];
}

/** These functions change nothing. */
export interface Desktop {
  /** Adds Rockpool to the menu, and makes it the program for `rockpool:` links. */
  install(app: App, user: User): Setup;
  uninstall(user: User): readonly Step[];
  startAtLogin(app: App, user: User): Setup;
  stayOffAtLogin(user: User): readonly Step[];
}

/** The words of the app for a Unix system, with its variables. */
export function wordsWithVariables({ words, variables }: Pick<App, 'words' | 'variables'>) {
  const settings = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  return settings.length === 0 ? words : ['/usr/bin/env', ...settings, ...words];
}
