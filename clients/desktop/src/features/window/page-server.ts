// Runs the loopback HTTP server for windows. Every user of this computer and every page in a browser can reach the
// server. The web client's files are public, but access to the engine and its files needs a secret.

import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { INSTALLATION, securityHeaders } from '@rockpool/cli';
import type { Clock, Log } from '@rockpool/client-core';
import {
  AGENT_STOPPED_CLOSE_CODE,
  TOKEN_FRAGMENT,
  WINDOW_FILES_PATH,
  WINDOW_SOCKET_PATH,
  WINDOW_SUBPROTOCOL,
} from '@rockpool/client-core/window';
import { type WebSocket, WebSocketServer } from 'ws';
import { type Admission, Admissions } from './admissions.ts';
import { type OpenedFiles, sendFile } from './opened-files.ts';
import { listPageFiles, type PageFiles } from './page-files.ts';

/**
 * The address is not `localhost`, because browsers also try ::1 for that name, where another user could listen on the
 * same port.
 */
const ADDRESS = '127.0.0.1';
/** The largest frames of a window are slices of files and key frames of a broadcast. */
export const FRAME_BYTES_MAX = 16 * 1024 * 1024;
const WINDOWS_MAX = 32;
const CONNECTIONS_MAX = 256;
const REQUEST_TIMEOUT_MS = 10_000;
const WEB_DIRECTORY = join(INSTALLATION, 'clients', 'web', 'dist');
const IMAGE_CACHE = 'max-age=31536000';

export interface PageServerOptions {
  readonly clock: Clock;
  readonly log?: Log | undefined;
  /** This directory has the build of the web client. The default is the build in this installation. */
  readonly webDirectory?: string | undefined;
  /** Serves a page that has presented a valid secret. May return the files that the page can fetch. */
  admit(socket: WebSocket, admission: Admission): OpenedFiles | undefined;
}

export class PageServer {
  readonly #options: PageServerOptions;
  #pageFiles: PageFiles;
  readonly #admissions: Admissions;
  readonly #windows = new Map<WebSocket, OpenedFiles | undefined>();
  readonly #http = createServer({ requestTimeout: REQUEST_TIMEOUT_MS });
  readonly #sockets = new WebSocketServer({
    noServer: true,
    maxPayload: FRAME_BYTES_MAX,
    handleProtocols: () => WINDOW_SUBPROTOCOL,
  });
  /** This server listens at this address and port. */
  #ownHost = '';

  private constructor(options: PageServerOptions, pageFiles: PageFiles) {
    this.#options = options;
    this.#pageFiles = pageFiles;
    this.#admissions = new Admissions(options.clock);
    this.#http.maxConnections = CONNECTIONS_MAX;
    this.#http.on('request', (request, response) => {
      this.#answer(request, response).catch((cause: unknown) => {
        options.log?.warn('A request of a window has failed.', cause);
        response.destroy();
      });
    });
    this.#http.on('upgrade', (request, socket, head) => this.#upgrade(request, socket, head));
  }

  /** The port is random, which makes it hard for another program to prepare the browser for this origin (ADR 0045). */
  static async start(options: PageServerOptions): Promise<PageServer> {
    const pageFiles = await listPageFiles(options.webDirectory ?? WEB_DIRECTORY);
    const server = new PageServer(options, pageFiles);
    await once(server.#http.listen(0, ADDRESS), 'listening');
    server.#ownHost = `${ADDRESS}:${(server.#http.address() as AddressInfo).port}`;
    return server;
  }

  /** Returns an address that opens one window. `used` resolves to false if no browser opens the address in time. */
  invite(fragment?: string): { readonly address: string; readonly used: Promise<boolean> } {
    const { token, used } = this.#admissions.issue(fragment);
    return { address: `http://${this.#ownHost}/${TOKEN_FRAGMENT}${token}`, used };
  }

  /** Closes the server. `before` runs while the pages are being told that the agent stops. */
  async close(before?: () => Promise<void>): Promise<void> {
    this.#admissions.close();
    this.#http.close();
    this.#http.closeAllConnections();
    for (const socket of this.#windows.keys()) socket.close(AGENT_STOPPED_CLOSE_CODE);
    await before?.();
    // The remaining sockets are terminated, because a frozen page does not answer the close frame.
    for (const socket of this.#windows.keys()) socket.terminate();
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = '', headers } = request;
    const own = `http://${this.#ownHost}`;
    for (const header of Object.entries(securityHeaders(own))) response.setHeader(...header);
    // Neither files nor code may stay in the browser's cache, where the next program on this port could read them.
    response.setHeader('cache-control', 'no-store');
    const refuse = (status: number) => void response.writeHead(status).end();
    // Guards against DNS rebinding: a page whose host name was made to resolve to this address sends that name as Host.
    if (headers.host !== this.#ownHost) return refuse(421);
    if ((headers.origin ?? own) !== own || 'service-worker' in headers) return refuse(403);
    if (method !== 'GET') return refuse(405);
    if (url.startsWith(WINDOW_FILES_PATH)) {
      const name = url.slice(WINDOW_FILES_PATH.length);
      const file = Array.from(this.#windows.values(), (files) => files?.find(name)).find(Boolean);
      return file === undefined ? refuse(404) : sendFile(file, request, response);
    }
    // The files are listed again for each page load, because an update can replace the build while the agent runs.
    if (url === '/')
      this.#pageFiles = await listPageFiles(this.#options.webDirectory ?? WEB_DIRECTORY);
    const file = await this.#pageFiles(url);
    if (file === undefined) return refuse(404);
    // Images are cached, because the page that reports a stopped agent shows the icon, which the browser can then no
    // longer fetch.
    if (file.type.startsWith('image/')) response.setHeader('cache-control', IMAGE_CACHE);
    response.writeHead(200, { 'content-type': file.type }).end(file.content);
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const { url, headers } = request;
    socket.on('error', () => socket.destroy());
    const [protocol, secret] = (headers['sec-websocket-protocol'] ?? '').split(/, */);
    const isOwnPage =
      headers.host === this.#ownHost &&
      headers.origin === `http://${this.#ownHost}` &&
      url === WINDOW_SOCKET_PATH &&
      protocol === WINDOW_SUBPROTOCOL;
    const hasSpace = this.#windows.size < WINDOWS_MAX;
    const admission = isOwnPage && hasSpace ? this.#admissions.admit(secret ?? '') : undefined;
    if (admission === undefined) {
      socket.end('HTTP/1.1 403 Forbidden\r\nconnection: close\r\n\r\n', () => socket.destroy());
      return;
    }
    this.#sockets.handleUpgrade(request, socket, head, (window) => {
      // No handling is needed, because the library closes the socket after an error such as an oversized frame.
      window.on('error', () => {});
      window.once('close', () => this.#windows.delete(window));
      this.#windows.set(window, this.#options.admit(window, admission));
    });
  }
}
