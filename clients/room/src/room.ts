// The API of a room, over its session.

import { toHex } from '@rockpool/protocol';
import type { JoinOptions, Peer, Room, RoomEvents } from './api.ts';
import { createKey, ECDH } from './keys.ts';
import { packData } from './messages.ts';
import type { NodeSocket } from './node-socket.ts';
import { RoomError, throwLater } from './room-error.ts';
import { Session, type SessionOptions } from './session.ts';

type Listener = (...values: never[]) => void;

/** Sorts out the two forms of `join`. */
export function readArguments(
  first?: string | JoinOptions,
  second?: JoinOptions,
): JoinOptions & { readonly server?: string } {
  const given = typeof first === 'object' ? first : second;
  const options = readOptions(given, ['room', 'redirect', 'iceTransportPolicy', 'pass']);
  if (!/^(all|relay)$/.test(options.iceTransportPolicy ?? 'all'))
    throw new RoomError('APP_USAGE', "iceTransportPolicy must be 'all' or 'relay'");
  for (const name of ['room', 'pass'] as const) {
    if (typeof (options[name] ?? '') !== 'string')
      throw new RoomError('APP_USAGE', `${name} must be a string`);
  }
  if (typeof first !== 'string') return options;
  if (!/^https?:\/\//.test(first) || !isUrl(first))
    throw new RoomError(
      'APP_USAGE',
      'the server must be an address such as https://pool.example.org',
    );
  return { ...options, server: new URL(first).origin };
}

/** Other libraries take a peer or a room's name in this place. If that were ignored, data would reach the wrong peers. */
function readOptions<Options extends object>(
  given: Options | undefined,
  names: readonly string[],
): Partial<Options> {
  const options = given ?? {};
  const isPlain = typeof options === 'object' && !Array.isArray(options);
  if (isPlain && Object.keys(options).every((name) => names.includes(name))) return { ...options };
  throw new RoomError('APP_USAGE', `the options are { ${names.join(', ')} }`);
}

/** Safari has URL.canParse only from version 17 on. */
function isUrl(text: string): boolean {
  try {
    return Boolean(new URL(text));
  } catch {
    return false;
  }
}

export async function enterRoom(
  options: Omit<SessionOptions, 'emit' | 'ecdh'>,
  socket: NodeSocket,
): Promise<{ readonly room: Room; readonly session: Session }> {
  const listeners = new Set<{ readonly name: keyof RoomEvents; readonly listener: Listener }>();
  const call = (listener: Listener, values: readonly unknown[]) => {
    try {
      listener(...(values as never[]));
    } catch (error) {
      throwLater(error);
    }
  };
  const emit: SessionOptions['emit'] = (name, ...values) => {
    for (const entry of [...listeners]) {
      if (entry.name === name && listeners.has(entry)) call(entry.listener, values);
    }
    if (name === 'closed') listeners.clear();
  };
  const session = new Session({ ...options, emit, ecdh: await createKey(ECDH) }, socket);
  await session.entered;
  const { pass, member } = options.credentials.grant;
  const { peers: signaled, streams } = session;
  const peers = () => [...signaled.values()].flatMap(({ peer }) => peer ?? []);
  const sendStreams = () => {
    for (const { connection } of signaled.values()) connection?.setStreams(streams);
  };
  const room: Room = {
    self: {
      id: toHex(session.id),
      user: toHex(pass.user[1]),
      name: member.name,
      get isOwner() {
        return session.isOwner;
      },
    },
    pool: toHex(pass.pool[1]),
    get peers() {
      return peers();
    },
    get iceServers() {
      const { stun, turn } = session.paths;
      return [{ urls: stun }, turn].flatMap((it) =>
        it?.urls.length ? { ...it, urls: [...it.urls] } : [],
      );
    },
    async send(data, options) {
      if (session.isClosed) throw new RoomError('APP_CLOSED');
      const chosen = readOptions(options, ['to']);
      const { to } = chosen;
      const packed = packData(data);
      // A `to` without a value comes from a search that has failed, and must not mean everybody.
      const named = ['to' in chosen ? to : peers()].flat().map((it: Peer | string | undefined) => {
        if (!it) throw new RoomError('APP_USAGE', '`to` names no peer');
        return typeof it === 'string' ? it : it.id;
      });
      const sending = [...new Set(named)].map(async (id) => {
        const connection = signaled.get(id)?.connection;
        const isSent = connection?.isOpen && (await connection.outbox.send(packed));
        // Peers come and go, so a message to everybody is for those who stay.
        if (!isSent && to !== undefined) throw new RoomError('APP_PEER_LEFT', id);
      });
      await Promise.all(sending);
    },
    on(name, listener) {
      if (!/^(join|leave|message|stream|closed)$/.test(name))
        throw new RoomError('APP_USAGE', `there is no event ${name}`);
      if (typeof listener !== 'function')
        throw new RoomError('APP_USAGE', 'the listener must be a function');
      const entry = { name, listener };
      listeners.add(entry);
      for (const peer of peers()) {
        if (name === 'join') call(listener, [peer]);
        if (name !== 'stream') continue;
        for (const stream of signaled.get(peer.id)?.connection?.received ?? [])
          call(listener, [stream, peer]);
      }
      return () => void listeners.delete(entry);
    },
    addStream(stream) {
      if (!options.platform.hasMedia) throw new RoomError('APP_USAGE', 'streams need a browser');
      if (typeof stream?.getTracks !== 'function')
        throw new RoomError('APP_USAGE', 'addStream takes a MediaStream');
      streams.add(stream);
      sendStreams();
    },
    removeStream(stream) {
      streams.delete(stream);
      sendStreams();
    },
    leave: () => session.close(),
  };
  return { room, session };
}
