// The actions for what happens live in a pool.

import type { ActionResult } from './base/result.ts';
import type { PoolRoom } from './pool/pool-room.ts';
import type { Id, Rockpool } from './view/client.ts';

type WithRoom = <T>(
  poolId: Id,
  run: (room: PoolRoom) => Promise<ActionResult<T>>,
) => Promise<ActionResult<T>>;

export function liveActions(withRoom: WithRoom) {
  return {
    openBoard: (poolId, events) =>
      withRoom(poolId, async ({ peers }) => peers.live.board.open(events)),
    changeBoard: (poolId, updates) =>
      withRoom(poolId, (room) =>
        room.peers.live.board.change(updates, (update) =>
          room.writeSecond('board', { v: 1, update }),
        ),
      ),
    startBroadcast: (poolId, options) =>
      withRoom(poolId, async ({ peers }) => peers.live.broadcasts.start(options)),
    listen: (poolId, id, events) =>
      withRoom(poolId, async ({ peers }) => peers.live.broadcasts.listen(id, events)),
    joinCall: (poolId, media, events) =>
      withRoom(poolId, async ({ peers }) => peers.live.call.join(media, events)),
  } satisfies Partial<Rockpool>;
}
