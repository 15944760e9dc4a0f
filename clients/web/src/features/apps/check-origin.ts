// [APP-32] A pass for an origin that is not allowed would open nothing, but would tell that origin the member's name.

import type { ActionError } from '@rockpool/client-core';
import { APP_ORIGIN_PATH } from '@rockpool/protocol/app';
import { browserHttp } from '../../platform/adapters/http.ts';
import { ownError } from '../../ui/own-error.ts';
import { t } from './texts.ts';

/** Undefined if the servers allow the origin. */
export async function checkOrigin(origin: string): Promise<ActionError | undefined> {
  const answer = await browserHttp.send({
    path: `${APP_ORIGIN_PATH}?${new URLSearchParams({ origin })}`,
    timeoutMs: 15_000,
    answerBytesMax: 100,
  }).answer;
  if (answer?.status !== 200) return ownError(t, 'notAsked');
  const { isAllowed } = JSON.parse(new TextDecoder().decode(answer.body));
  return isAllowed === true ? undefined : ownError(t, 'notAllowed');
}
