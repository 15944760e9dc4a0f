// Serves the engine to one window, over its WebSocket.

import type { FileSource, Rockpool } from '@rockpool/client-core';
import {
  type Callable,
  type Channel,
  type EngineServer,
  TAB_PROTOCOL,
} from '@rockpool/client-core/remote';
import { decodePacket, encodePacket, type Welcome } from '@rockpool/client-core/window';
import type { WebSocket } from 'ws';
import type { Caller, RequestHandler } from '../../agent/control-server.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { agentFailure, failureOf } from '../../platform/failure.ts';
import type { Admission } from './admissions.ts';
import { type OpenedFiles, openedFilesOf } from './opened-files.ts';
import type { PageValues } from './page-values.ts';

/** A window that has this many unread bytes is disconnected. The window reconnects when it runs again. */
const UNSENT_BYTES_MAX = 256 * 1024 * 1024;
/** A packet from a window may have at most this many items, because an item of one byte can take two hundred bytes in memory. */
const PACKET_ITEMS_MAX = 131_072;
/** This WebSocket close code is from RFC 6455, 7.4.1. */
const INVALID_DATA = 1007;

export interface ClientContext {
  readonly rockpool: Rockpool;
  readonly server: EngineServer;
  readonly answerWindow: RequestHandler;
  /** This is the origin of the web client on the servers. */
  readonly origin: string;
  readonly values: PageValues;
}

/** Serves one window, and returns the registry of the files that the window opens. */
export function serveWindow(
  socket: WebSocket,
  admission: Admission,
  context: ClientContext,
): OpenedFiles {
  const { rockpool, server, origin, values } = context;
  const caller = callerAt(socket);
  const files = openedFilesOf(caller);
  const own = {
    welcome: (): Welcome => ({
      ...admission,
      protocol: TAB_PROTOCOL,
      origin,
      values: values.all(),
    }),
    setValue: (key: unknown, value: unknown) => values.set(key, value, socket),
    /** Also sends the current values, because some values may have changed after `welcome`. */
    watchValues(onAll: Passed, onChange: Passed) {
      if (typeof onChange !== 'function') throw new TypeError('a watcher must be a function');
      // A failed call is ignored, because a window that has closed needs no more values.
      values.watchers.set(socket, (...change) => void onChange(...change).catch(() => {}));
      return onAll(values.all());
    },
    async ask(op: unknown, input: object) {
      try {
        const answer = await context.answerWindow({ ...input, op: String(op) }, caller);
        return { ok: true, value: 'value' in answer ? answer.value : answer.slice };
      } catch (cause) {
        // An unexpected error becomes AGENT_FAILED. The handler has already logged the cause.
        const error = failureOf(cause) ?? agentFailure(new AgentError('AGENT_FAILED'));
        return { ok: false, error };
      }
    },
    async openFile(...args: Parameters<Rockpool['openFile']>) {
      const opened = await rockpool.openFile(...args);
      if (!opened.ok) return opened;
      return { ok: true, value: { ...opened.value, blobName: files.add(opened.value) } };
    },
    // `original` is dropped, because the agent treats that field as a path on the disk, and a page must not name a
    // path.
    offerFile: (poolId: string, { original: _, ...file }: FileSource, options = {}) =>
      rockpool.offerFile(poolId, file, options),
  };
  socket.once('close', () => values.watchers.delete(socket));
  socket.once('close', server.admit(channelOf(socket), own as Record<string, unknown> as Own));
  return files;
}

type Passed = (...args: unknown[]) => Promise<unknown>;
type Own = Readonly<Record<string, Callable>>;

/**
 * `sendProgress` and `read` are stubs, because a window polls for progress, and offers its files through the engine's
 * own actions.
 */
function callerAt(socket: WebSocket): Caller {
  const closed = new AbortController();
  socket.once('close', () => closed.abort());
  return {
    gone: closed.signal,
    sendProgress() {},
    read: () => Promise.reject(new Error('a window offers nothing to read')),
  };
}

export function channelOf(socket: WebSocket): Channel {
  return {
    post(packet) {
      if (socket.bufferedAmount > UNSENT_BYTES_MAX) socket.terminate();
      else socket.send(encodePacket(packet));
    },
    listen(receive) {
      socket.on('message', (data: Buffer, isBinary) => {
        if (socket.readyState !== socket.OPEN) return;
        const packet = isBinary ? decodePacket(data, PACKET_ITEMS_MAX) : undefined;
        if (packet === undefined) socket.close(INVALID_DATA);
        else receive(packet);
      });
    },
    close: () => socket.close(),
  };
}
