// Runs the process of the tray's icon on Windows and macOS. The icon's library is not used for notifications, because
// on macOS the library may hang, and on Windows its notifications open no link.

import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { FromIcon, Icon, IconDeps, Menu, Notice } from './icon-messages.ts';

const MAIN = fileURLToPath(new URL('./tray-main.ts', import.meta.url));
const ERROR_CHARACTERS_MAX = 2_000;

export class IconProcess implements Icon {
  readonly #deps: IconDeps;
  readonly #child: ChildProcess;
  #isReady = false;
  #isStopped = false;
  #menu: Menu;

  constructor(deps: IconDeps, menu: Menu) {
    this.#deps = deps;
    this.#menu = menu;
    const child = spawn(process.execPath, [MAIN], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      windowsHide: true,
    });
    this.#child = child;
    let errors = '';
    child.stderr?.on('data', (chunk) => {
      errors = (errors + chunk).slice(0, ERROR_CHARACTERS_MAX);
    });
    child.on('message', (message: FromIcon) => this.#hear(message));
    child.on('error', (cause) => deps.log.warn('The tray icon is not reached.', cause));
    child.once('close', (code) => {
      this.#isReady = false;
      if (this.#isStopped) return;
      // Exit code 0 means that the person has quit the icon's process through the system, for example in the Dock of a
      // Mac.
      if (code === 0) deps.onChosen('quit');
      else deps.log.warn('There is no tray icon.', new Error(errors));
    });
  }

  showMenu(menu: Menu): void {
    this.#menu = menu;
    if (this.#isReady) this.#child.send(menu);
  }

  show(notice: Notice): void {
    this.#deps.showBySystem(notice);
  }

  /** A notification that a program of the system has shown cannot be closed. */
  close(): void {}

  stop(): void {
    this.#isStopped = true;
    this.#isReady = false;
    if (this.#child.connected) this.#child.disconnect();
  }

  #hear(message: FromIcon): void {
    if ('chosen' in message) this.#deps.onChosen(message.chosen);
    else {
      this.#isReady = !this.#isStopped;
      this.showMenu(this.#menu);
    }
  }
}
