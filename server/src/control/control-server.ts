// Serves operators' commands on a socket in the data directory. Only the user that runs the node can open it.

import { rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { listenLocally } from '@rockpool/system/local-socket';
import {
  CONTROL_LINE_BYTES_MAX,
  CONTROL_SOCKET,
  type ControlAnswer,
  type ControlRequest,
  type ControlStream,
  readControlRequest,
  readOperator,
} from './control-messages.ts';

const CONNECTIONS_MAX = 16;
const IDLE_TIMEOUT_MS = 30_000;

export interface ControlServer {
  close(): Promise<void>;
}

export interface ControlHandler {
  /** `by` is the name of the user who ran the command. */
  handle(request: ControlRequest, by: string): Promise<ControlAnswer | ControlStream>;
  /** Logs an error that `handle` did not expect. */
  failed(request: ControlRequest, error: unknown): void;
}

/** The caller must hold the lock of the data directory. Any existing socket file is then stale, and is replaced. */
export async function startControlServer(
  dataDir: string,
  handler: ControlHandler,
): Promise<ControlServer> {
  const path = join(dataDir, CONTROL_SOCKET);
  await rm(path, { force: true });
  const open = new Set<Socket>();
  return listenLocally(path, (socket) => {
    if (open.size >= CONNECTIONS_MAX) return void socket.destroy();
    open.add(socket);
    socket.on('close', () => open.delete(socket));
    serve(socket, handler);
  });
}

function serve(socket: Socket, handler: ControlHandler): void {
  let text = '';
  socket.setEncoding('utf8');
  socket.setTimeout(IDLE_TIMEOUT_MS, () => socket.destroy());
  const answer = (value: ControlAnswer) => socket.end(`${JSON.stringify(value)}\n`);
  socket.on('data', (chunk) => {
    text += chunk;
    const end = text.indexOf('\n');
    if (end < 0 && text.length <= CONTROL_LINE_BYTES_MAX) return;
    socket.removeAllListeners('data');
    const request = end < 0 ? undefined : readControlRequest(text.slice(0, end));
    if (request === undefined) {
      answer({
        ok: false,
        code: 'PROTOCOL_MALFORMED',
        detail: 'this version of Rockpool does not know the request',
      });
      return;
    }
    handler.handle(request, readOperator(text.slice(end + 1))).then(
      (handled) => {
        if ('answer' in handled) stream(socket, handled);
        else answer(handled);
      },
      (error: unknown) => {
        handler.failed(request, error);
        const detail = 'an unexpected error occurred in the node; its log has the details';
        answer({ ok: false, code: 'INTERNAL', detail });
      },
    );
  });
}

/** If reading the data fails, the connection is closed. The receiver detects from the content that the data is incomplete. */
function stream(socket: Socket, { answer, bytes }: ControlStream): void {
  socket.write(`${JSON.stringify(answer)}\n`);
  pipeline(Readable.from(bytes), socket).catch(() => socket.destroy());
}
