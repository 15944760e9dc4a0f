// The page for the administrators of a cluster.

import type { AccountPage, AdminRequest, Overview } from '@rockpool/protocol';
import type { Acted } from '../../engine/feature.ts';
import { onDevice } from '../../engine/feature.ts';

/** Has the field that was asked for. It is empty if the request was a change. */
export interface AdminAnswer {
  readonly overview?: Overview;
  readonly page?: AccountPage;
}

export const admin = {
  name: 'admin',
  actions: {
    /** For administrators: reads the state of the cluster or its accounts, or changes an account or the settings. */
    administer: onDevice<(request: AdminRequest) => Acted<AdminAnswer>>(),
  },
} as const;
