// The page for the administrators of a cluster.

import type { AccountPage, AdminRequest, Overview } from '@rockpool/protocol';
import type { Acted } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';

/** Has the field that was asked for. It is empty if the request was a change. */
export interface AdminAnswer {
  readonly overview?: Overview;
  readonly page?: AccountPage;
  /** A link that makes one account. */
  readonly invite?: { readonly link: string; readonly expiryMs: number };
}

declare module '../../view/account.ts' {
  interface Me {
    /** What this person calls accounts, by their id. Omitted if there are none. */
    readonly accountLabels?: Readonly<Record<string, string>>;
  }
}

export const admin = {
  name: 'admin',
  actions: {
    /** For administrators: reads the state of the cluster or its accounts, or changes an account or the settings. */
    administer: onDevice<(request: AdminRequest) => Acted<AdminAnswer>>(),
    /** The names that this device knows from its pools, by the id of the account. */
    accountNames: onDevice<() => Acted<Readonly<Record<string, string>>>>(),
    /** Only the devices of this person learn the label. An empty one removes it. */
    labelAccount: onDevice<(accountId: string, label: string) => Acted>(),
  },
} as const;
