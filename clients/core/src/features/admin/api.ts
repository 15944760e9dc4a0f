// Declares the actions of the page for a cluster's administrators.

import type { AccountPage, AdminRequest, Overview } from '@rockpool/protocol';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';

/** The answer has only the field that was requested, and is empty if the request was a change. */
export interface AdminAnswer {
  readonly overview?: Overview;
  readonly page?: AccountPage;
  /** The invite's link can be used to create one account. */
  readonly invite?: { readonly link: string; readonly expiryMs: number };
}

declare module '../../view/account.ts' {
  interface Me {
    /** Maps account ids to the labels that this administrator has given them. Omitted if there are none. */
    readonly accountLabels?: Readonly<Record<string, string>>;
  }
}

export const admin = {
  name: 'admin',
  actions: {
    /** Lets an administrator read the state of the cluster or its accounts, or change an account or the settings. */
    administer: onDevice<(request: AdminRequest) => AsyncActionResult<AdminAnswer>>(),
    /** Returns the names that this device knows from its pools, keyed by account id. */
    accountNames: onDevice<() => AsyncActionResult<Readonly<Record<string, string>>>>(),
    /** Sets a label that only this person's devices see. An empty label removes the existing one. */
    labelAccount: onDevice<(accountId: string, label: string) => AsyncActionResult>(),
  },
} as const;
