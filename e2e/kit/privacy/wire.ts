// Records everything that a page sends to servers: HTTP requests and WebSocket frames, before encryption. Does not record data
// channels to other devices.
import type { Page } from 'playwright-core';

/** Much more than a correct page sends in a journey. */
const WIRE_BYTES_MAX = 32 * 1024 * 1024;

export class Wire {
  readonly #sent: Buffer[] = [];
  #bytes = 0;

  constructor(page: Page) {
    page.on('request', (request) => {
      // Browsers do not send the fragment.
      const [url = ''] = request.url().split('#');
      this.#record(url, JSON.stringify(request.headers()), request.postDataBuffer() ?? '');
    });
    page.on('websocket', (socket) => {
      this.#record(socket.url());
      socket.on('framesent', ({ payload }) => this.#record(payload));
    });
  }

  get sent(): Buffer {
    if (this.#bytes > WIRE_BYTES_MAX) throw new Error(`${this.#bytes} bytes went to servers`);
    return Buffer.concat(this.#sent);
  }

  #record(...parts: readonly (string | Buffer)[]): void {
    for (const part of parts) {
      this.#bytes += part.length;
      if (this.#bytes <= WIRE_BYTES_MAX) this.#sent.push(Buffer.from(part));
    }
  }
}
