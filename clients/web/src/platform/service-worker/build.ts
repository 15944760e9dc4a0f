// What the page, the service worker and the bundler agree on.

/** The files of one build of the web client. */
export interface Build {
  readonly id: string;
  /** The path of the page's first script, by which a page knows its build. */
  readonly entry: string;
  /** Paths of everything but the page itself and the translations. */
  readonly files: readonly string[];
  /** The path of the script that makes a worker a `SenderScope`. */
  readonly sender: string;
  /** The path of each translation by its language. */
  readonly translations: Readonly<Record<string, string>>;
}

/** This prefix and `Build.entry` name a Web Lock that each open page holds. The files of its build are kept while it is held. */
export const BUILD_LOCK = 'rockpool-build:';

/** From the page. It passes a port for the answer. */
export type WorkerQuestion = { readonly type: 'entry' } | { readonly type: 'shared' };

/** From the page, without an answer: the translation to keep. */
export interface LanguageInUse {
  readonly type: 'language';
  readonly tag: string;
}

/** To the page: the person has chosen a notification. */
export interface OpenPlace {
  readonly type: 'open';
  readonly path: string;
}

/** The type of a message to the page: the browser has ended or replaced its subscription to Web Push. */
export const SUBSCRIPTION_CHANGED = 'subscriptionChanged';

/** The type of a message to the page: the worker has shown the test notification. */
export const TEST_PUSHED = 'testPushed';

/** The type of a message to the page: the person has accepted or declined a call in its notification. */
export const CALL_ANSWERED = 'callAnswered';

/** The type of a message to the page: the worker has shown a push, and kept its records. */
export const RECORDS_PUSHED = 'recordsPushed';

/** The tag for Background Sync. It also names the channel on which the worker asks the page that runs the engine, and that question. */
export const UNSENT = 'rockpool-unsent';

/** `preparing`: files wait in the composer, which only a page can send. */
export type UnsentAnswer = 'sent' | 'sending' | 'preparing';

/** `impossible`: it needs a page, as when this browser is locked or signed out. */
export type SenderResult = 'sent' | 'interrupted' | 'impossible';

export interface SenderScope {
  /** Takes the engine over, and runs it until nothing is unsent. */
  sendUnsent?(interrupt: AbortSignal): Promise<SenderResult>;
}

/** The address of a file that a page plays is this prefix and a random name. */
export const MEDIA_PATH = '/media/';

/** To the page, with a port for the answer: a MediaPart, or undefined if the page cannot read it. */
export interface MediaQuestion {
  readonly type: 'media';
  readonly url: string;
  readonly offset: number;
  readonly length: number;
}

export interface MediaPart {
  readonly data: Uint8Array<ArrayBuffer>;
  /** The size of the whole file. */
  readonly size: number;
  readonly mediaType: string;
}

/** What another app has shared with Rockpool. */
export interface Shared {
  readonly text: string;
  readonly files: readonly File[];
}

export const SHARE_DIALOG = 'share';
