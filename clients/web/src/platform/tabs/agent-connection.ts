// Connects a window to the agent that has served it.

import { type Channel, EngineClient } from '@rockpool/client-core/remote';
import {
  decodePacket,
  encodePacket,
  TOKEN_FRAGMENT,
  type Welcome,
  WINDOW_SOCKET_PATH,
  WINDOW_SUBPROTOCOL,
} from '@rockpool/client-core/window';
import { logged } from '../log.ts';

/** The window's credentials are in sessionStorage, which is private to one tab and one port, and survives a reload. */
const CREDENTIALS_KEY = 'rockpool-window';
const TOKEN = /^[0-9a-f]{64}$/;

export interface Admission {
  readonly key: string;
  /**
   * The value that the agent must return for `key`, to show that no other program has taken its port. Undefined while
   * `key` is still the initial token from the URL.
   */
  readonly proof?: string;
}

export interface AgentConnection {
  readonly client: EngineClient;
  readonly welcome: Welcome;
  /** Resolves to the code with which the socket was closed. */
  readonly closed: Promise<number>;
}

/** Takes the token out of the URL or, after a reload, returns the stored key. Returns undefined if there is neither. */
export function initialCredentials(): Admission | undefined {
  if (location.hash.startsWith(TOKEN_FRAGMENT)) {
    const key = location.hash.slice(TOKEN_FRAGMENT.length);
    history.replaceState(null, '', '/');
    if (TOKEN.test(key)) return { key };
  }
  return JSON.parse(sessionStorage.getItem(CREDENTIALS_KEY) ?? 'null') ?? undefined;
}

/** Resolves to undefined if the agent does not answer or refuses the connection. Browsers do not distinguish these two cases. */
export async function connectToAgent(
  { key, proof }: Admission,
  onChange: () => void,
): Promise<AgentConnection | undefined> {
  const socket = new WebSocket(`ws://${location.host}${WINDOW_SOCKET_PATH}`, [
    WINDOW_SUBPROTOCOL,
    key,
  ]);
  socket.binaryType = 'arraybuffer';
  const client = new EngineClient(channelOf(socket), onChange);
  const closed = new Promise<number>((resolve) => {
    socket.onclose = ({ code }) => {
      client.close();
      resolve(code);
    };
  });
  await Promise.race([closed, new Promise((resolve) => socket.addEventListener('open', resolve))]);
  const welcome = (await client.call('welcome', []).catch(logged('The agent did not answer.'))) as
    | Welcome
    | undefined;
  if (welcome === undefined || (proof !== undefined && welcome.proof !== proof)) {
    client.close();
    return undefined;
  }
  sessionStorage.setItem(
    CREDENTIALS_KEY,
    JSON.stringify({ key: welcome.key, proof: welcome.proof }),
  );
  return { client, welcome, closed };
}

function channelOf(socket: WebSocket): Channel {
  return {
    post(packet) {
      // The packet can be dropped, because the `close` event that follows rejects all pending calls.
      if (socket.readyState !== WebSocket.OPEN) return;
      socket.send(encodePacket(packet) as Uint8Array<ArrayBuffer>);
    },
    listen(receive) {
      socket.onmessage = ({ data }) => {
        const packet = decodePacket(new Uint8Array(data));
        if (packet === undefined) socket.close();
        else receive(packet);
      };
    },
    close: () => socket.close(),
  };
}
