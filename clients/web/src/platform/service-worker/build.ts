// The types and constants that the page, the service worker and the bundler share.

/** The files of one build of the web client. */
export interface Build {
  readonly id: string;
  /** The path of the page's first script. A page identifies its build by this path. */
  readonly entry: string;
  /** The paths of all files except the HTML page and the translations. */
  readonly files: readonly string[];
  /** The path of the script that adds `sendUnsent` (see `SenderScope`) to the service worker. */
  readonly sender: string;
  /** Maps each language tag to the path of its translation. */
  readonly translations: Readonly<Record<string, string>>;
}

/**
 * Each open page holds a Web Lock whose name is this prefix followed by `Build.entry`. A build's files are kept while
 * its lock is held.
 */
export const BUILD_LOCK = 'rockpool-build:';

/** A question from the page to the service worker, sent with a port for the answer. */
export type WorkerQuestion = { readonly type: 'entry' } | { readonly type: 'shared' };

/** The page sends this message to tell the service worker which translation to keep. There is no answer. */
export interface LanguageInUse {
  readonly type: 'language';
  readonly tag: string;
}

/** The service worker sends this message to the page when the person has clicked a notification. */
export interface OpenPlace {
  readonly type: 'open';
  readonly path: string;
}

/** A message of this type tells the page that the browser has ended or replaced its Web Push subscription. */
export const SUBSCRIPTION_CHANGED = 'subscriptionChanged';

/** A message of this type tells the page that the service worker has shown the test notification. */
export const TEST_PUSHED = 'testPushed';

/** A message of this type tells the page that the person has accepted or declined a call in its notification. */
export const CALL_ANSWERED = 'callAnswered';

/** A message of this type tells the page that the service worker has shown a push message and stored its records. */
export const RECORDS_PUSHED = 'recordsPushed';

/**
 * This string is the Background Sync tag. It is also the name of the channel on which the service worker asks the
 * engine's tab about unsent messages, and the content of that question.
 */
export const UNSENT = 'rockpool-unsent';

/** `preparing` means that files are waiting in the composer, and only a page can send them. */
export type UnsentAnswer = 'sent' | 'sending' | 'preparing';

/** `impossible` means that sending needs a page, for example because this browser is locked or signed out. */
export type SenderResult = 'sent' | 'interrupted' | 'impossible';

export interface SenderScope {
  /** Takes over the engine, and runs it until everything has been sent. */
  sendUnsent?(interrupt: AbortSignal): Promise<SenderResult>;
}

/** The URL of a media file that a page plays is this prefix followed by a random name. */
export const MEDIA_PATH = '/media/';

/**
 * The service worker sends this question to the page, with a port for the answer. The answer is a MediaPart, or
 * undefined if the page cannot read the file.
 */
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

/** The content that another app has shared with Rockpool. */
export interface Shared {
  readonly text: string;
  readonly files: readonly File[];
}

export const SHARE_DIALOG = 'share';
