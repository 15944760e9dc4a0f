// A whiteboard with every kind of shape, on which somebody points. It keeps its changes until it is closed.

import type { BoardEvents, ClientView, PoolView } from '@rockpool/client-core';
import type { BoardActions } from '../src/features/board/board-connection.ts';
import { type Body, type Box, patchOf, type Style } from '../src/features/board/model/shape.ts';
import { leo } from './example-members.ts';

const wave = Array.from({ length: 60 }, (_, at) => [20, Math.round(24 * Math.cos(at / 3))]).flat();
const SHAPES: readonly (readonly [Body, Box, Style])[] = [
  [{ kind: 'text', text: 'Saturday at low water' }, [-200, -190, 365, 45], [0, 2, 0]],
  [{ kind: 'rectangle' }, [-260, -100, 170, 100], [4, 1, 1]],
  [{ kind: 'text', text: 'Harbour' }, [-220, -65, 92, 30], [4, 1, 0]],
  [{ kind: 'arrow' }, [-75, -50, 140, 0], [0, 0, 0]],
  [{ kind: 'ellipse' }, [80, -110, 190, 120], [3, 1, 1]],
  [{ kind: 'text', text: 'Rock pools' }, [115, -65, 124, 30], [3, 1, 0]],
  [{ kind: 'pen', steps: wave, pressures: [] }, [-260, 70, 530, 50], [5, 1, 0]],
  [{ kind: 'line' }, [-200, -140, 365, 0], [1, 1, 0]],
];

export function boardScenes(home: ClientView, pool: PoolView): Record<string, ClientView> {
  return { board: { ...home, pools: [{ ...pool, boardUserIds: [leo.userId] }] } };
}

export function fakeBoard(written = (text: string) => text): BoardActions {
  let open: BoardEvents | undefined;
  let order = 0;
  const changeBoard: BoardActions['changeBoard'] = async (_, updates) => {
    await open?.onUpdates(updates.map((update) => ({ id: `${++order}`, order, update })));
    return { ok: true, value: undefined };
  };
  return {
    changeBoard,
    openBoard: async (poolId, events) => {
      const { encodePatch } = await import('../src/features/board/model/updates.ts');
      const shapes = SHAPES.map(([plain, box, style], layer) => {
        const body = plain.kind === 'text' ? { ...plain, text: written(plain.text) } : plain;
        const id = `${layer}`.padStart(12, '0');
        return [id, { id, body, box, style, layer }] as const;
      });
      open = events;
      await changeBoard(poolId, [encodePatch(patchOf(new Map(shapes), () => undefined))]);
      events.onRead(false);
      events.onViewers([{ deviceId: 'd2', userId: leo.userId, pointer: [60, 20] }]);
      return {
        ok: true,
        value: { show: async () => true, retract: async () => {}, close: async () => {} },
      };
    },
  };
}
