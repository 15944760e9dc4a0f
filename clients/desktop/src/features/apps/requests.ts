// Handles the agent requests of `rockpool pools app-pass`, `app-passes` and `end-app-pass`.

import type { AppPassView, ClientView } from '@rockpool/client-core';
import { map, text, uint } from '@rockpool/protocol/schema';
import type { Named } from '../../agent/pool-events.ts';
import { request, requestTable, unwrap } from '../../agent/request.ts';

export interface AppPassFacts {
  readonly id: string;
  readonly pool: Named;
  readonly origin?: string;
  readonly madeMs: number;
  readonly expiryMs: number;
  readonly isEnding?: true;
}

const ID = text(64);
const ADDRESS = text(512);

export const APPS = requestTable({
  makeAppPass: request(
    map({ pool: ID, server: ADDRESS }, { origin: ADDRESS, days: uint() }),
    async ({ pool, ...options }, { rockpool, view }) => {
      const { line, ...made } = unwrap(await rockpool.makeProgramPass(pool, options));
      return { ...factsOf(made, view), pass: line };
    },
  ),
  appPasses: request(map({}), (_, { view }) =>
    (view.me?.appPasses ?? []).map((pass) => factsOf(pass, view)),
  ),
  endAppPass: request(map({ id: ID }), async ({ id }, { rockpool }) =>
    unwrap(await rockpool.endAppPass(id)),
  ),
});

function factsOf({ poolId: id, ...pass }: AppPassView, { pools }: ClientView): AppPassFacts {
  return { ...pass, pool: { id, name: pools.find((it) => it.id === id)?.name ?? '' } };
}
