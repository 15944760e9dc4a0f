// Runs `--demo`: a child process opens two browser windows and acts as two people in them. When the demo ends, Rockpool
// keeps running.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { INSTALLATION, IS_CLONE } from '@rockpool/cli';
import { askChildToStop } from '@rockpool/system/stopping';

const DEMO = join(INSTALLATION, ...(IS_CLONE ? ['e2e', 'demo.ts'] : ['dist', 'demo.js']));
const STOP_TIMEOUT_MS = 5000;
/** The demo exits with this code if it could not start and changed nothing. */
const CANNOT_START = 2;

export interface DemoProcessOptions {
  readonly origin: string;
  /** The link that creates the first account, or undefined if an account exists already. */
  readonly link: string | undefined;
  say(words: string): void;
  /** Is called if the demo could not start, in which case `link` still works. */
  linkUnused(): void;
}

/** Resolves to the reason why this machine cannot show the demo, or to undefined if it can. */
export async function whyNoDemo(script = DEMO): Promise<string | undefined> {
  const child = spawn(process.execPath, [script, '--check'], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const [words] = await Promise.all([text(child.stderr), once(child, 'close')]);
  return child.exitCode === 0 ? undefined : words.trim();
}

export class DemoProcess {
  #child: ChildProcess | undefined;
  #stopping = false;

  start(options: DemoProcessOptions, script = DEMO): void {
    if (this.#stopping) return;
    const { origin, link } = options;
    const args = ['--origin', origin, ...(link === undefined ? [] : ['--link', link])];
    const child = spawn(process.execPath, [script, ...args], {
      // The IPC channel closes when the launcher ends, which ends the demo.
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    this.#child = child;
    for (const input of [child.stdout, child.stderr]) {
      if (input !== null) createInterface({ input }).on('line', options.say);
    }
    child.once('error', (error) => options.say(`The demo could not start: ${error.message}`));
    child.once('close', (code) => {
      this.#child = undefined;
      if (this.#stopping) return;
      options.say(`The demo has ended; Rockpool is still running at ${origin}`);
      if (code === CANNOT_START) options.linkUnused();
    });
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    const child = this.#child;
    if (child === undefined) return;
    const gone = new Promise<void>((resolve) => child.once('close', () => resolve()));
    askChildToStop(child, 'SIGINT');
    const timer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await gone;
    clearTimeout(timer);
  }
}
