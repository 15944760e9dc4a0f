// Passes for apps that use `rockpool/room` (docs/internals/protocol/apps.md).

import { failuresOf } from '../../base/result.ts';
import type { Acted } from '../../engine/feature.ts';
import { inPool, onDevice } from '../../engine/feature.ts';
import type { Id } from '../../view/entries.ts';

export interface AppPassView {
  readonly id: Id;
  readonly poolId: Id;
  /** Omitted for a program that meets no pages. */
  readonly origin?: string;
  readonly madeMs: number;
  readonly expiryMs: number;
  /** The person has ended it, but no node has confirmed that, so it may still work. */
  readonly isEnding?: true;
}

export interface ProgramPassOptions {
  /** The origin of the servers, as the program reaches them. */
  readonly server: string;
  /** The program meets the pages of this origin. */
  readonly origin?: string | undefined;
  readonly days?: number | undefined;
}

declare module '../../view/account.ts' {
  interface Me {
    /** The valid passes that this device has signed, the newest first. Omitted if there are none. */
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
    /** `request` is the fragment that the app has opened, without its `#`. `address` takes the pass to the app. */
    approveApp: inPool<(poolId: Id, request: string) => Acted<{ readonly address: string }>>({
      isNotForOwnPool: true,
    }),
    /** `line` has the pass's private key, which this device does not keep. */
    makeProgramPass: inPool<
      (poolId: Id, options: ProgramPassOptions) => Acted<AppPassView & { readonly line: string }>
    >({ isNotForOwnPool: true }),
    /** Succeeds once a node has stored the end. After a failure, this device goes on trying. */
    endAppPass: onDevice<(id: Id) => Acted>({ remote: 'idempotent' }),
  },
} as const;
