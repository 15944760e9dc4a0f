// Defines the questions that `rockpool open` asks in a window before an agent can run. The page calls `watchStep` once,
// and `answer` for each question.

import type { PairingView } from '../view/account.ts';

export interface FirstStartFailure {
  readonly code: string;
  /** An English message, for codes that the page has no text for. */
  readonly message: string;
}

export type FirstStartStep =
  /** The answer is an invite or the address of a server. `text` is the input field's initial value. */
  | { readonly kind: 'server'; readonly text: string; readonly failure?: FirstStartFailure }
  | { readonly kind: 'choosePassphrase' | 'unlock'; readonly failure?: FirstStartFailure }
  /** The server has not answered yet. */
  | { readonly kind: 'looking'; readonly host: string }
  /** The answer `browser` opens the invite in the browser, `next` continues, and `cancel` goes back. */
  | { readonly kind: 'invite'; readonly host: string; readonly isOpened: boolean }
  /** The answer `browser` opens the pairing link in the browser. The other answers are `same`, `different` and `cancel`. */
  | { readonly kind: 'pairing'; readonly host: string; readonly pairing: PairingView }
  /** This device was removed from its account, or its key is lost. Any answer deletes the device's data. */
  | { readonly kind: 'startAnew'; readonly failure: FirstStartFailure }
  /** The start has failed. Any answer makes the program try again. */
  | { readonly kind: 'failed'; readonly failure: FirstStartFailure }
  | { readonly kind: 'working' }
  /** The page navigates to this address, which is the agent's window. */
  | { readonly kind: 'done'; readonly address: string };
