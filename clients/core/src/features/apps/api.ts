// Declares the actions that issue and revoke app passes. A pass is a signed credential with which an app that uses
// `rockpool/room` acts for the person in one pool (docs/internals/protocol/apps.md).

import { failuresOf } from '../../base/result.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { inPool, onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

export interface AppPassView {
  readonly id: Id;
  readonly poolId: Id;
  /** The app's web origin. It is omitted for a native program that connects to no web pages. */
  readonly origin?: string;
  readonly madeMs: number;
  readonly expiryMs: number;
  /** The person has revoked the pass, but no node has confirmed the revocation, so the pass may still work. */
  readonly isEnding?: true;
}

export interface ProgramPassOptions {
  /** The program reaches the servers at this origin. */
  readonly server: string;
  /** The program can connect to the web pages of this origin. */
  readonly origin?: string | undefined;
  readonly days?: number | undefined;
}

declare module '../../view/account.ts' {
  interface Me {
    /** Lists the valid passes that this device has signed, newest first. The field is omitted if there are none. */
    readonly appPasses?: readonly AppPassView[];
  }
}

const ERRORS = {
  APP_END_WAITS: {
    message: 'The servers cannot be reached, so the pass still works.',
    remedy: 'This device ends it as soon as it reaches them.',
  },
} as const;

declare module '../../base/errors.ts' {
  interface ErrorTables {
    readonly apps: typeof ERRORS;
  }
}

export const failed = failuresOf(ERRORS);

export const apps = {
  name: 'apps',
  errors: ERRORS,
  actions: {
    /**
     * Signs a pass for an app. `request` is the URL fragment that the app opened, without its `#`. Opening the returned
     * `address` delivers the pass to the app.
     */
    approveApp: inPool<
      (poolId: Id, request: string) => AsyncActionResult<{ readonly address: string }>
    >({
      isNotForOwnPool: true,
    }),
    /**
     * Signs a pass for a program outside the browser. The returned `line` is the text to give to that program. It
     * contains the pass's private key, which this device does not store.
     */
    makeProgramPass: inPool<
      (
        poolId: Id,
        options: ProgramPassOptions,
      ) => AsyncActionResult<AppPassView & { readonly line: string }>
    >({ isNotForOwnPool: true }),
    /** Revokes a pass, and succeeds once a node has stored the revocation. After a failure, this device keeps trying. */
    endAppPass: onDevice<(id: Id) => AsyncActionResult>({ remote: 'idempotent' }),
  },
} as const;
