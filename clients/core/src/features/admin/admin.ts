// Sends a request of the administrators' page, once: the page asks again by itself, and a person decides to repeat a change.

import type { AdminRequest } from '@rockpool/protocol';
import type { ActionResult } from '../../base/result.ts';
import { failed, failedBy, succeeded } from '../../base/result.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { PartOf } from '../../engine/feature.ts';
import type { Session } from '../../net/session/session.ts';
import type { AdminAnswer, admin } from './api.ts';

export function start({ session }: FeatureContext): PartOf<typeof admin> {
  return { actions: { administer: (request) => administer(session, request) } };
}

async function administer(
  session: Session,
  request: AdminRequest,
): Promise<ActionResult<AdminAnswer>> {
  const connection = await session.connection('auth');
  if (connection === undefined) return failed('OFFLINE');
  // A node of level 1 would close the socket.
  if (connection.hello?.level === undefined) return failed('CHAIN_LEVEL');
  const answer = await connection.request({ type: 'admin', request });
  if (answer === 'closed') return failed('OFFLINE');
  if (!answer.ok) return failedBy(answer);
  const frame = answer.value;
  if (frame.type === 'overview') return succeeded({ overview: frame.overview });
  return succeeded(frame.type === 'accounts' ? { page: frame.page } : {});
}
