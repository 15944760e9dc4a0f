// Lets `rockpool open` show the steps of a first start in a page, and receive the person's answers.

import { once } from 'node:events';
import { type Callable, Rpc, TAB_PROTOCOL } from '@rockpool/client-core/remote';
import type { FirstStartStep, Welcome } from '@rockpool/client-core/window';
import type { WebSocket } from 'ws';
import { URL_CHARACTERS_MAX } from '../../../agent/request.ts';
import type { Admission } from '../admissions.ts';
import { channelOf } from '../window-client.ts';

/** A page that reloads reconnects within this time. */
const RETURN_MS = 5_000;

export class Questions {
  /** This callback receives the answers that `ask` is not waiting for. */
  onAnswer: (answer: string) => void = () => {};
  readonly #closed = new AbortController();
  /** Maps each connected page to the function that shows a step in that page. */
  readonly #pages = new Map<WebSocket, Callable | undefined>();
  #step: FirstStartStep = { kind: 'working' };
  #timer: NodeJS.Timeout | undefined;

  /** The signal aborts when the person has closed the window. */
  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  admit(socket: WebSocket, admission: Admission): undefined {
    clearTimeout(this.#timer);
    this.#pages.set(socket, undefined);
    const welcome: Welcome = {
      ...{ ...admission, protocol: TAB_PROTOCOL },
      ...{ origin: '', values: {}, isFirstStart: true },
    };
    const rpc = new Rpc(channelOf(socket), {
      welcome: () => welcome,
      watchStep: (show) => {
        if (typeof show !== 'function') throw new TypeError('a watcher must be a function');
        this.#pages.set(socket, show as Callable);
        return show(this.#step);
      },
      answer: (answer) => this.onAnswer(String(answer).slice(0, URL_CHARACTERS_MAX + 1)),
    });
    socket.once('close', () => {
      rpc.close();
      this.#pages.delete(socket);
      if (this.#pages.size === 0) this.#timer = setTimeout(() => this.close(), RETURN_MS).unref();
    });
  }

  /** Resolves once each page has received the step or has disconnected. */
  async show(step: FirstStartStep): Promise<void> {
    this.#step = step;
    await Promise.allSettled(Array.from(this.#pages.values(), (show) => show?.(step)));
  }

  /** Shows a step, and resolves to the person's answer. Rejects if the window is closed first. */
  async ask(step: FirstStartStep): Promise<string> {
    this.closed.throwIfAborted();
    const answer = new Promise<string>((resolve) => {
      this.onAnswer = resolve;
    });
    void this.show(step);
    const gone = once(this.closed, 'abort').then(() => Promise.reject(this.closed.reason));
    const answered = await Promise.race([answer, gone]);
    void this.show({ kind: 'working' });
    return answered;
  }

  close(): void {
    this.#closed.abort();
  }
}
