// Prints the agent's output for a person on a terminal: instructions for linking the device, then updates, with the
// status on the last line.

import type { CommandContext, InputLines } from '@rockpool/cli';
import {
  type AlwaysOnUpdate,
  bytesInWords,
  type ClientView,
  countInWords,
  type FileEntry,
  type LinkingView,
} from '@rockpool/client-core';
import type { AgentMode } from '../agent/always-on-settings.ts';
import { eventOf } from '../agent/event-of.ts';
import type { MessageEvents } from '../agent/message-events.ts';
import { allPools } from '../agent/pool-facts.ts';
import { type PoolWarning, warningInWords } from '../agent/pool-warnings.ts';
import type { Update } from '../agent/report-entries.ts';
import type { AgentScreen } from '../agent/run-agent.ts';
import type { Notice } from '../agent/running-features.ts';
import { versionText } from '../agent/version-warning.ts';
import { plainLine } from '../platform/plain-text.ts';
import { codeLines, spaced } from './code-lines.ts';
import { eventInWords } from './event-words.ts';
import { LiveLine } from './live-line.ts';

const SECOND_MS = 1000;
const YES = /^y(es)?$/i;
const NO = /^no?$/i;

export class TextScreen implements AgentScreen {
  readonly #line: LiveLine;
  readonly #input: InputLines;
  readonly #events: readonly MessageEvents[];
  readonly #origin: string;
  #codes = 0;
  #countdown: NodeJS.Timeout | undefined;
  #connection = '';
  #error: string | undefined;
  #warning: string | undefined;
  #copyWarning: string | undefined;
  /** While this device is being linked, the last line shows the countdown instead of the status. */
  #linking = false;
  #hasAskedForDigits = false;
  #isAlwaysOn = false;
  #awaited: string | undefined;

  constructor(
    terminal: CommandContext['terminal'],
    input: InputLines,
    origin: string,
    events: readonly MessageEvents[] = [],
  ) {
    this.#events = events;
    this.#line = new LiveLine(terminal);
    this.#input = input;
    this.#origin = origin;
  }

  close(): void {
    clearInterval(this.#countdown);
    this.#line.hide();
  }

  mode(mode: AgentMode): void {
    this.#isAlwaysOn = mode.isAlwaysOn;
    this.#line.printMessage(modeInWords(mode));
  }

  alwaysOn(update: AlwaysOnUpdate): void {
    this.#line.printMessage(plainLine(updateInWords(update)));
  }

  linking(step: LinkingView): void {
    this.#linking = true;
    clearInterval(this.#countdown);
    this.#line.hide();
    if (step.step === 'waiting') this.#showCode(step);
    else if (step.step === 'comparing' && step.answered) this.#showDigits(step.digits);
    else if (step.step === 'adding') this.#line.show('Adding this device');
  }

  /** After the QR code was scanned, only the other device asks whether the digits are the same. */
  #showDigits(digits: string): void {
    if (!this.#hasAskedForDigits) {
      this.#line.printMessage(
        `The code was scanned. This device shows these digits:\n\n      ${spaced(digits)}\n`,
      );
    }
    this.#line.show('Waiting for the answer on the other device');
  }

  #showCode({ code, link, expiryMs }: Extract<LinkingView, { step: 'waiting' }>): void {
    this.#codes++;
    if (this.#codes > 1) {
      this.#line.printMessage('The previous code was not used in time. Here is a new one.');
    } else {
      this.#line.printMessage('This device belongs to no account yet. On a device where you use');
      this.#line.printMessage(
        `Rockpool, open ${this.#origin} and choose Settings > Account > Add a device.`,
      );
      this.#line.printMessage('In a terminal, run `rockpool devices add CODE` there instead.');
    }
    const { isVisible, columns, rows } = this.#line;
    const lines = codeLines({ code, link }, isVisible ? { columns, rows } : undefined);
    for (const line of lines) this.#line.printMessage(line);
    this.#showCountdown(expiryMs);
  }

  #showCountdown(expiryMs: number): void {
    const show = () => {
      const seconds = Math.max(0, Math.round((expiryMs - Date.now()) / SECOND_MS));
      const minutes = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
      this.#line.show(`The code is valid for ${minutes}.`);
    };
    show();
    this.#countdown = setInterval(show, SECOND_MS);
  }

  async confirmDigits(digits: string, signal: AbortSignal): Promise<boolean | undefined> {
    this.#hasAskedForDigits = true;
    this.#line.printMessage(
      `The code was used on another device. This device shows these digits:\n\n      ${spaced(digits)}\n`,
    );
    for (;;) {
      const question = 'Does the other device show the same digits? [y/n] ';
      if (this.#line.isVisible) this.#line.show(question);
      else this.#line.printMessage(question);
      const answer = await this.#input.next(signal);
      this.#line.onEnter();
      if (answer === undefined) return undefined;
      if (YES.test(answer)) return true;
      if (NO.test(answer)) return false;
    }
  }

  paperKey(text: string): void {
    this.#line.printMessage(`This is the paper key of the new account:\n\n      ${text}\n`);
    this.#line.printMessage(
      `Keep it safe: it is shown only now, and whoever has it can get into the account.\nTo manage the account, open ${this.#origin} and choose “Use a paper key”.`,
    );
  }

  restorable(isOn: boolean): void {
    this.#line.printMessage(
      isOn
        ? 'The server keeps a copy of My devices that it cannot read. `rockpool pools backup me off` ends that.'
        : 'The server keeps no copy of My devices, so your devices must be online together. If it has a mailbox, run `rockpool pools backup me on`.',
    );
  }

  inviteUnused(message: string): void {
    this.#line.printMessage(plainLine(message));
  }

  linked(): void {
    this.#linking = false;
    this.#line.hide();
    this.#line.printMessage(
      'This device belongs to your account now. It stays online until you press Ctrl-C.',
    );
  }

  signInEnded(atMs: number): void {
    const day = new Date(atMs).toISOString().slice(0, 10);
    this.#line.printMessage(
      `This device was signed in until ${day}. Add it to your account again; its messages and files stay.`,
    );
  }

  update(update: Update): void {
    const event = eventOf(update, this.#events);
    const onRequest = update.kind === 'entry' && update.onRequest === true && !this.#isAlwaysOn;
    const hint = onRequest ? '; use `rockpool receive` to download it' : '';
    this.#line.printResult(eventInWords(event, this.#events) + hint);
  }

  log(line: string): void {
    this.#line.printMessage(line);
  }

  notice({ text }: Notice): void {
    this.#line.printMessage(text);
  }

  warning(warning: PoolWarning): void {
    this.#line.printMessage(plainLine(warningInWords(warning)));
  }

  status(view: ClientView): void {
    const error = errorOf(view, this.#origin);
    if (error !== undefined && error !== this.#error) this.#line.printMessage(error);
    this.#error = error;
    const warning = view.me?.signInWarning;
    if (warning !== undefined && warning !== this.#warning) this.#line.printMessage(warning);
    this.#warning = warning;
    const copyWarning = view.me?.copyWarning;
    if (copyWarning !== this.#copyWarning)
      this.#line.printMessage(copyWarning ?? 'The copy of this device is no longer online.');
    this.#copyWarning = copyWarning;
    const awaited = firstSyncInWords(view);
    if (awaited !== undefined && awaited !== this.#awaited)
      this.#line.printMessage(plainLine(awaited));
    if (this.#awaited !== undefined && view.me !== undefined && view.me.firstSync === undefined) {
      this.#line.printMessage('This device has caught up.');
      this.#awaited = undefined;
    }
    this.#awaited = awaited ?? this.#awaited;
    const connection = connectionText(view);
    if (!this.#line.isVisible && connection !== this.#connection) {
      this.#line.printMessage(`${connection}.`);
    }
    this.#connection = connection;
    if (!this.#linking) this.#line.show(statusText(view, connection));
  }
}

function errorOf({ server, me }: ClientView, origin: string): string | undefined {
  if (server.versionError) return versionText(server.versionError);
  return server.isOtherCluster ? otherRockpoolText(origin) : me?.cannotConnect;
}

function otherRockpoolText(origin: string): string {
  return [
    `Another Rockpool answers at ${origin} now, and it does not know this device.`,
    'To use it, link this computer to it as a new device, in another directory:',
    `  rockpool agent --server ${origin} --data DIR`,
  ].join('\n');
}

function connectionText({ server, me }: ClientView): string {
  if (server.versionError) return server.versionError.message.replace(/\.$/, '');
  if (server.isOtherCluster) return 'Another Rockpool answers at this address';
  if (server.isBehind) return 'The servers have lost recent changes: tell whoever runs them';
  if (server.isDeleted) return 'Whoever runs the servers has deleted your account';
  if (server.isSuspended) {
    return `Your account ${me?.accountId} is suspended: ask whoever runs the servers; open connections go on`;
  }
  if (server.status === 'online') {
    const person =
      me === undefined || me.hasInventedName === true ? '' : ` as ${plainLine(me.name)}`;
    return `Connected to node ${plainLine(server.node ?? '?')}${person}`;
  }
  return server.status === 'connecting' ? 'Connecting' : 'No server can be reached; retrying';
}

/** Returns a line such as "Connected to node 2 · 3 pools · 2 people online · film.mkv 34 %". */
function statusText(view: ClientView, connection: string): string {
  const { pools } = view;
  const online = new Set(
    pools
      .flatMap(({ members }) => members.filter(({ isMe, online }) => online && !isMe))
      .map(({ userId }) => userId),
  );
  const facts = [
    connection,
    countInWords(pools.length, 'pool', 'pools'),
    `${countInWords(online.size, 'person', 'people')} online`,
  ];
  const download = allPools(view)
    .flatMap(({ entries }) => entries)
    .find((entry): entry is FileEntry => {
      return entry.kind === 'file' && entry.transfer.state === 'receiving';
    });
  if (download !== undefined) {
    const percent = Math.floor((download.transfer.bytesHeld / download.size) * 100);
    facts.push(`${plainLine(download.name)} ${percent} %`);
  }
  return facts.join(' · ');
}

function modeInWords({ isAlwaysOn, diskLimitBytes }: AgentMode): string {
  const limit = Number.isFinite(diskLimitBytes)
    ? `a disk limit of ${bytesInWords(diskLimitBytes)}`
    : 'no disk limit';
  return `This device ${isAlwaysOn ? 'is always on, with' : 'has'} ${limit}.`;
}

function lastCopiesInWords({ lastCopyBytes }: { readonly lastCopyBytes?: number }): string {
  if (lastCopyBytes === undefined) return '';
  return ` Last copies take ${bytesInWords(lastCopyBytes)}; \`rockpool files cache --free SIZE --into DIR\` moves them.`;
}

function updateInWords(update: AlwaysOnUpdate): string {
  switch (update.event) {
    case 'deleted':
    case 'skipped': {
      const { pool, name, size } = update;
      const file =
        pool === undefined ? 'A file that no pool offers any more' : `${pool.name}  ${name}`;
      const what =
        update.event === 'deleted'
          ? 'was deleted here to stay within the disk limit'
          : 'is not downloaded, because it does not fit into the disk limit';
      return `${file} (${bytesInWords(size)}) ${what}.${update.event === 'skipped' ? lastCopiesInWords(update) : ''}`;
    }
    case 'overLimit':
      return `Messages and the files that must stay exceed the disk limit, or less than 1 GB of the disk is free. Messages still arrive; files do not.${lastCopiesInWords(update)}`;
    case 'offering': {
      if (update.refusal === undefined)
        return 'People on this server can have their new pools kept here.';
      const { code, message, remedy } = update.refusal;
      const reason = REFUSALS[code] ?? `${message} ${remedy}`;
      return `This device is not offered to others. ${reason}`;
    }
    case 'keeping':
      return `Somebody has asked this device to keep a pool (${update.pool.id.slice(0, 8)}). It is a member now.`;
    case 'notJoined':
      return `Somebody has asked this device to keep a pool, but it could not join. ${update.refusal.message} (${update.refusal.code})`;
    case 'abandoned':
      return `This device has left ${update.pool.name}, because nobody else is in it.`;
  }
}

const REFUSALS: Readonly<Record<string, string>> = {
  AUTH_NOT_ADMIN: 'Its account is no administrator: see `rockpool accounts promote`.',
  CHAIN_QUOTA: 'Its account is in as many pools as it may be: see `rockpool pools leave`.',
};

/**
 * Describes the data that a new device still waits for. Returns undefined if the device waits for nothing, or does not
 * yet know what it needs.
 */
function firstSyncInWords({ me }: ClientView): string | undefined {
  if (me?.firstSync === undefined) return undefined;
  const { deviceIds, poolIds } = me.firstSync;
  const devices = me.devices.filter(({ deviceId }) => deviceIds.includes(deviceId));
  const parts = [
    devices.length > 0 &&
      `your notes and settings from ${devices.map(({ name, kind }) => name ?? `your ${kind}`).join(' or ')}`,
    poolIds.length > 0 &&
      `the messages of ${countInWords(poolIds.length, 'pool', 'pools')} from any member`,
  ].filter(Boolean);
  return parts.length === 0
    ? undefined
    : `This device is new. It waits for ${parts.join(', and for ')}.`;
}
