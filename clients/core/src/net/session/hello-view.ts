// Converts the server's hello frame into the view of the cluster that the user interface shows.

import { isPasskeyOrigin, type ServerHello } from '@rockpool/protocol';
import type { ServerView } from '../../view/client.ts';

/** Returns what the newest hello frame says about the cluster. */
export function helloView(
  hello: ServerHello | undefined,
  nowMs: number,
): Omit<ServerView, 'status' | 'nodes'> {
  if (hello === undefined) return { unclaimed: false };
  const { grace, register, moved, phone, contact, noticeAt } = hello;
  return {
    unclaimed: hello.unclaimed === 1,
    ...(grace !== undefined && grace > nowMs ? { graceEndsMs: grace } : {}),
    ...(register === undefined ? {} : { register }),
    ...(contact && { contact }),
    ...(hello.noPaperOffer && { hidesPaperOffer: true }),
    // These addresses are shown as links, so they are accepted only if they are plain origins.
    ...(moved !== undefined && isPasskeyOrigin(moved) ? { movedTo: moved } : {}),
    ...(noticeAt && isPasskeyOrigin(noticeAt) && { noticeAt }),
    ...(phone !== undefined && /^https:\/\/[\d.:]+$/.test(phone) ? { phoneOrigin: phone } : {}),
  };
}
