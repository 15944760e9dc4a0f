import { isPasskeyOrigin, type ServerHello } from '@rockpool/protocol';
import type { ServerView } from '../view.ts';

/** What the newest hello says about the cluster. */
export function helloView(
  hello: ServerHello | undefined,
  nowMs: number,
): Omit<ServerView, 'status' | 'nodes'> {
  if (hello === undefined) return { unclaimed: false };
  const { grace, register, moved, level = 1 } = hello;
  return {
    unclaimed: hello.unclaimed === 1,
    level,
    ...(grace !== undefined && grace > nowMs ? { graceEndsMs: grace } : {}),
    ...(register === undefined ? {} : { register }),
    // It becomes a link, so it must be nothing but an origin.
    ...(moved !== undefined && isPasskeyOrigin(moved) ? { movedTo: moved } : {}),
  };
}
