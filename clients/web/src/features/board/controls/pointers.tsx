// Shows the pointers of the other people on the board, each in that person's colour.

import type { MemberView } from '@rockpool/client-core';
import { MousePointer2 } from 'lucide-react';
import { useSyncExternalStore } from 'react';
import { shownName } from '../../../ui/distinct-name.ts';
import type { BoardConnection } from '../board-connection.ts';
import type { Editor } from '../edit/editor.ts';
import { toScreen } from '../model/camera.ts';

export function Pointers(props: {
  readonly editor: Editor;
  readonly connection: BoardConnection;
  readonly members: readonly MemberView[];
}) {
  const { editor, connection, members } = props;
  const viewers = useSyncExternalStore(connection.subscribe, () => connection.viewers);
  return (
    <div className="board-layer" dir="ltr" aria-hidden="true">
      {viewers.map(({ deviceId, userId, pointer }) => {
        const member = members.find((it) => it.userId === userId);
        if (member === undefined || pointer === undefined) return null;
        const [x, y] = toScreen(editor.state.camera, pointer);
        const color = `hsl(${member.hue} 55% 30%)`;
        return (
          <div key={deviceId} className="board-pointer" style={{ translate: `${x}px ${y}px` }}>
            <MousePointer2 fill={color} />
            <bdi style={{ backgroundColor: color }}>{shownName(member)}</bdi>
          </div>
        );
      })}
    </div>
  );
}
