// [APP-32] Checks that the servers allow an app's origin before the app gets its pass (its access token). An origin
// that is not allowed could not use the pass, but would still learn the member's name from it.

import type { ActionError } from '@rockpool/client-core';
import { APP_ORIGIN_PATH } from '@rockpool/protocol/app';
import { browserHttp } from '../../platform/adapters/http.ts';
import { pageError } from '../../ui/own-error.ts';
import { t } from './texts.ts';

/** Returns undefined if the servers allow the origin, and otherwise the error to show. */
export async function checkOrigin(origin: string): Promise<ActionError | undefined> {
  const answer = await browserHttp.send({
    path: `${APP_ORIGIN_PATH}?${new URLSearchParams({ origin })}`,
    timeoutMs: 15_000,
    answerBytesMax: 100,
  }).answer;
  if (answer?.status !== 200) return pageError(t, 'notAsked');
  const { isAllowed } = JSON.parse(new TextDecoder().decode(answer.body));
  return isAllowed === true ? undefined : pageError(t, 'notAllowed');
}
