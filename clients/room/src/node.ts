// `rockpool/room` in Node, with the desktop client's adapter of libdatachannel.

import WebSocketOfNode from 'ws';
import { nativePeers } from '../../desktop/src/platform/adapters/peer-connections.ts';
import type { Join, JoinOptions } from './api.ts';
import { NodeSocket } from './node-socket.ts';
import type { Platform } from './platform.ts';
import { readProgramPass } from './program-pass.ts';
import { enterRoom, readArguments } from './room.ts';
import { RoomError } from './room-error.ts';

export type * from './api.ts';

const peers = nativePeers();

export const nodePlatform: Platform = {
  hasMedia: false,
  // Node 20 has no WebSocket of its own. The library has the part of the browser's interface that is used here.
  openSocket: (url) => new WebSocketOfNode(url) as unknown as WebSocket,
  connect: (paths, events) => ({ port: peers.create(paths, events) }),
};

export const join: Join = async (first?: string | JoinOptions, second?: JoinOptions) => {
  const options = readArguments(first, second);
  const line = options.pass ?? process.env['ROCKPOOL_APP_PASS'];
  if (!line) throw new RoomError('APP_PASS_INVALID', 'set ROCKPOOL_APP_PASS, or the option pass');
  const all = { ...(await readProgramPass(line)), ...options, platform: nodePlatform };
  return (await enterRoom(all, new NodeSocket(nodePlatform, all.server))).room;
};
