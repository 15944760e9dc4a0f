// Runs the process of the tray's icon. Where that cannot run, notifications go through a program of the system.

import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { Log } from '@rockpool/client-core';
import { showNotification, TRAY_NOTIFIES } from '@rockpool/system/notifications';
import { ICON_PATH } from '../window/desktop-entries.ts';
import type { Action, FromIcon, Menu, Notice, ToIcon } from './icon-messages.ts';

const MAIN = fileURLToPath(new URL('./tray-main.ts', import.meta.url));
const ERROR_CHARACTERS_MAX = 2_000;

export interface IconHost {
  readonly log: Log;
  /** The address of the servers, for links. */
  readonly origin: string;
  onChosen(action: Action): void;
  onClicked(place: string): void;
}

export class IconProcess {
  readonly #host: IconHost;
  readonly #child: ChildProcess;
  #isReady = false;
  #isStopped = false;
  #menu: Menu | undefined;

  constructor(host: IconHost) {
    this.#host = host;
    const child = spawn(process.execPath, [MAIN, ICON_PATH], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      windowsHide: true,
    });
    this.#child = child;
    let errors = '';
    child.stderr?.on('data', (chunk) => {
      errors = (errors + chunk).slice(0, ERROR_CHARACTERS_MAX);
    });
    child.on('message', (message: FromIcon) => this.#hear(message));
    child.on('error', (cause) => host.log.warn('The tray icon is not reached.', cause));
    child.once('close', (code) => {
      this.#isReady = false;
      if (this.#isStopped) return;
      // The person has quit the icon's process by the system's means, such as the Dock of a Mac.
      if (code === 0) host.onChosen('quit');
      else host.log.warn('There is no tray icon.', new Error(errors));
    });
  }

  showMenu(menu: Menu): void {
    if (JSON.stringify(menu) === JSON.stringify(this.#menu)) return;
    this.#menu = menu;
    this.#send({ menu });
  }

  show(notice: Notice): void {
    if (this.#isReady && TRAY_NOTIFIES) this.#send({ show: notice });
    else this.#showBySystem(notice);
  }

  /** A notification that a program of the system has shown cannot be closed. */
  close(tag: string): void {
    this.#send({ close: tag });
  }

  stop(): void {
    this.#isStopped = true;
    this.#isReady = false;
    if (this.#child.connected) this.#child.disconnect();
  }

  #send(message: ToIcon): void {
    if (this.#isReady) this.#child.send(message);
  }

  #hear(message: FromIcon): void {
    if ('chosen' in message) this.#host.onChosen(message.chosen);
    else if ('clicked' in message) this.#host.onClicked(message.clicked.place);
    else if ('notShown' in message) this.#showBySystem(message.notShown);
    else {
      this.#isReady = true;
      if (this.#menu !== undefined) this.#send({ menu: this.#menu });
    }
  }

  #showBySystem({ title, body, publicBody, place }: Notice): void {
    const link = `rockpool://${new URL(this.#host.origin).host}/#${place}`;
    showNotification({ title, body, publicBody, link, iconPath: ICON_PATH }, process.env).catch(
      (cause) => this.#host.log.warn('A notification was not shown.', cause),
    );
  }
}
