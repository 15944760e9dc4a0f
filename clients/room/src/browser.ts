// `rockpool/room` in browsers. Each node serves it as /room.js.

import {
  adaptConnection,
  configurationOf,
} from '../../web/src/platform/adapters/peer-connections.ts';
import type { Join, JoinOptions, Room } from './api.ts';
import { askForApproval, forgetPass, readCredentials } from './approval.ts';
import { NodeSocket } from './node-socket.ts';
import type { Credentials, Platform } from './platform.ts';
import { readProgramPass } from './program-pass.ts';
import { enterRoom, readArguments } from './room.ts';
import { needsNewPass, RoomError } from './room-error.ts';

const platform: Platform = {
  hasMedia: true,
  openSocket: (url) => new WebSocket(url),
  connect(paths, events) {
    const rtc = new RTCPeerConnection(configurationOf(paths));
    return { rtc, port: adaptConnection(rtc, events) };
  },
};

/** A node may die just as a page asks. */
const GREETING_TRIES = 3;

export const join: Join = async (first?: string | JoinOptions, second?: JoinOptions) => {
  const options = readArguments(first, second);
  if (!isSecureContext) throw new RoomError('APP_USAGE', 'a page needs https or localhost');
  if (options.pass !== undefined) {
    const { server, credentials } = { ...(await readProgramPass(options.pass)), ...options };
    return await enter(server, credentials, options, new NodeSocket(platform, server));
  }
  const { server } = options;
  if (server === undefined) throw new RoomError('APP_USAGE', 'a page must name the server');
  const socket = new NodeSocket(platform, server);
  const { credentials, isNew } = await readCredentials(server).catch((error) => {
    socket.close('APP_CLOSED');
    throw error;
  });
  const mayAsk = !isNew && options.redirect !== false;
  if (credentials === undefined) {
    await expectWelcome(server, socket);
    if (!mayAsk) throw new RoomError('APP_PASS_INVALID');
  } else {
    try {
      return await enter(server, credentials, options, socket);
    } catch (error) {
      if (needsNewPass(error)) await forgetPass(server, credentials.grant);
      if (!needsNewPass(error) || !mayAsk) throw error;
    }
  }
  return await askForApproval(server);
};

/** Nobody is sent to approve an app that the servers would refuse. */
async function expectWelcome(server: string, first: NodeSocket): Promise<void> {
  for (let tries = 1, socket = first; ; tries += 1, socket = new NodeSocket(platform, server)) {
    const hello = await socket.hello;
    socket.close('APP_CLOSED');
    if (hello) return;
    const { code } = await socket.ended;
    if (code !== 'APP_UNREACHABLE' || tries === GREETING_TRIES)
      throw new RoomError(code, code === 'APP_ORIGIN' ? location.origin : server);
  }
}

/** A page's first connection starts the threads of WebRTC. This does that while the socket opens, and sends no packet. */
async function warmUp(): Promise<void> {
  const rtc = new RTCPeerConnection();
  rtc.createDataChannel('');
  await rtc.createOffer().finally(() => rtc.close());
}

async function enter(
  server: string,
  credentials: Credentials,
  options: JoinOptions,
  socket: NodeSocket,
): Promise<Room> {
  warmUp().catch((error) => console.warn(error));
  const { room, session } = await enterRoom({ ...options, server, credentials, platform }, socket);
  const listening = new AbortController();
  const { signal } = listening;
  room.on('closed', () => listening.abort());
  addEventListener('online', () => session.wake(), { signal });
  document.addEventListener('visibilitychange', () => session.wake(), { signal });
  // Otherwise the peers would show this one until their connections time out.
  const leaveAll = () => {
    for (const { connection } of session.peers.values()) connection?.leave();
  };
  addEventListener('pagehide', leaveAll, { signal });
  return room;
}
