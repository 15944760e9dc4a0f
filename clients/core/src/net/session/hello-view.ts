import { isPasskeyOrigin, type ServerHello } from '@rockpool/protocol';
import type { ServerView } from '../../view/client.ts';

/** What the newest hello says about the cluster. */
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
    // These become links, so they must be nothing but origins.
    ...(moved !== undefined && isPasskeyOrigin(moved) ? { movedTo: moved } : {}),
    ...(noticeAt && isPasskeyOrigin(noticeAt) && { noticeAt }),
    ...(phone !== undefined && /^https:\/\/[\d.:]+$/.test(phone) ? { phoneOrigin: phone } : {}),
  };
}
