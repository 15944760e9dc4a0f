// Offers the files and folders given to `rockpool send`, one after another, and reports their delivery.

import { setTimeout } from 'node:timers/promises';
import type { Terminal } from '@rockpool/cli';
import { bytesInWords } from '@rockpool/client-core/for-commands';
import { isAutoDownloaded } from '@rockpool/client-core/for-file-commands';
import { AgentConnection } from '../../agent/control-client.ts';
import type { AgentProgress } from '../../agent/control-messages.ts';
import type { Recipient } from '../../agent/pool-facts.ts';
import { LiveLine } from '../../cli/live-line.ts';
import { progressLine } from '../../cli/progress-line.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { firstChange } from '../../platform/originals/read-original.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import type { FileToSend, ItemToSend } from '../../platform/sending/file-to-send.ts';
import { skippedMessages } from '../../platform/sending/list-folder.ts';
import type { FileState } from './file-types.ts';
import { DELIVERIES_MAX } from './file-types.ts';
import {
  changeInWords,
  copyOpenFile,
  type OfferedItem,
  type OfferOptions,
  offerItem,
} from './offer.ts';
import { FILES } from './requests.ts';
import {
  deliveredMessage,
  mailboxRefusalMessage,
  nobodyOnlineMessage,
  noSpaceMessage,
  offeredMessage,
} from './send-messages.ts';

/** Errors that concern only one file; the other files are still sent. */
const SINGLE_FILE_ERRORS = ['SEND_UNREADABLE', 'SEND_CHANGED'];
/** Originals stay open, up to this number, so that a file that is moved or deleted during the delivery can still be copied. */
const OPEN_FILES_MAX = 256;
const UNREADABLE_PAUSE_MS = 1000;

interface Offer extends Omit<OfferedItem, 'file' | 'original'> {
  readonly path: string;
  readonly item: ItemToSend;
  /** The original is set only while the agent reads the item in place and has no copy. */
  original: OfferedItem['original'];
  readonly file: FileToSend | undefined;
  isUnreadable?: boolean;
  /** True once the person has been told that the mailbox refuses the file. */
  isRefused?: boolean;
  /** The recipients who have already been reported as having no space for the file. */
  toldWithoutSpace?: Set<string>;
  state: 'offered' | 'lost' | 'left' | 'delivered' | 'failed';
}

export interface SenderOptions {
  readonly isInPlace: boolean;
  readonly json?: boolean | undefined;
  readonly again?: boolean | undefined;
  readonly preserve?: boolean | undefined;
  readonly name?: string | undefined;
}

export class FileSender {
  /** The error of the first file that could not be offered or delivered. */
  failure: unknown;
  /** The paths of the offered items, as the person typed them. */
  readonly offeredPaths = new Set<string>();
  readonly #line: LiveLine;
  readonly #agent: AgentConnection;
  readonly #pool: Recipient;
  readonly #json: boolean;
  readonly #options: OfferOptions;
  /** The map's keys are entry ids. */
  readonly #offers = new Map<string, Offer>();
  readonly #open = new Set<FileToSend>();
  #hasWarnedNobodyOnline = false;

  constructor(terminal: Terminal, agent: AgentConnection, pool: Recipient, options: SenderOptions) {
    this.#line = new LiveLine(terminal);
    this.#agent = agent;
    this.#pool = pool;
    this.#json = options.json === true;
    this.#options = {
      to: { pool: pool.id },
      again: options.again === true,
      isInPlace: options.isInPlace,
      isPreserved: options.preserve,
      name: options.name,
      input: terminal.input,
      onRead: (progress) => this.#showReading(progress),
    };
  }

  /** Returns the paths of the offered files that nobody else has yet, and whether the agent reads any of those files in place. */
  notDelivered(): { readonly paths: readonly string[]; readonly hasOriginals: boolean } {
    const offers = this.#offersIn('offered', 'lost');
    return {
      paths: offers.map(({ path }) => path),
      hasOriginals: offers.some((it) => it.original !== undefined),
    };
  }

  async close(): Promise<void> {
    this.#line.hide();
    await Promise.all(Array.from(this.#open, (file) => file.close()));
  }

  async offerAll(items: readonly ItemToSend[]): Promise<void> {
    for (const item of items) {
      try {
        await this.#offer(item);
      } catch (error) {
        const failure = failureOf(error);
        if (items.length === 1 || !SINGLE_FILE_ERRORS.includes(failure?.code ?? '')) throw error;
        this.failure ??= error;
        this.#tell(`${item.path} was not offered. ${failure?.message}`);
      }
    }
  }

  async waitForDelivery(): Promise<void> {
    const { id: pool, device, hasMailbox } = this.#pool;
    for (;;) {
      const offers = this.#offersIn('offered').slice(0, DELIVERIES_MAX);
      if (offers.length === 0) return;
      const entries = offers.map(({ entryId }) => entryId);
      await this.#agent.request(
        FILES.delivery,
        {
          pool,
          entries,
          ...(device && { device: device.id }),
          ...(hasMailbox && { orMailbox: true }),
        },
        { onProgress: (progress) => this.#showProgress(progress) },
      );
      for (const offer of this.#offersIn('lost')) await this.#replaceOriginal(offer);
    }
  }

  /**
   * Gives the agent a copy of each undelivered original when the command ends, because the person may delete the
   * originals next. Files that were uploaded to the mailbox are copied too, because the mailbox may lose them. Never
   * rejects.
   */
  async uploadCopies(onProgress?: () => void): Promise<void> {
    const offers = this.#offersIn('offered', 'lost', 'left').filter(
      (it) => it.original !== undefined,
    );
    if (offers.length === 0) return;
    const onRead: OfferOptions['onRead'] = (progress) => {
      onProgress?.();
      this.#showReading(progress);
    };
    let agent: AgentConnection | undefined;
    for (const offer of offers) {
      try {
        // A new connection is needed, because an interruption closes the command's first connection.
        agent ??= await AgentConnection.open(this.#agent.dataDirectory);
        const state = await stateOfOffer(agent, this.#pool.id, offer.entryId);
        if (state !== 'original' && state !== 'originalLost') continue;
        this.#tell(
          offer.state === 'left'
            ? `Copying ${offer.path} to the agent, in case the mailbox loses it. Ctrl-C skips this.`
            : `Copying ${offer.path} to the agent, which delivers it later. Ctrl-C skips this.`,
        );
        if (await copyOriginal(agent, offer, { ...this.#options, onRead }))
          offer.original = undefined;
        else if (offer.state === 'left' || !(await this.#failIfChanged(agent, offer)))
          this.#tell(`${offer.path} cannot be copied now.`);
        else if (this.#offers.size === 1)
          this.#tell(`${offer.path} has changed and cannot be delivered.`);
      } catch (error) {
        this.#tell(`The agent has no copy of ${offer.path}. ${failureOf(error)?.message ?? error}`);
      }
    }
    agent?.close();
  }

  #offersIn(...states: readonly Offer['state'][]): readonly Offer[] {
    return [...this.#offers.values()].filter(({ state }) => states.includes(state));
  }

  async #offer(item: ItemToSend): Promise<void> {
    const { path, folder } = item;
    const skipped = folder?.skipped ?? [];
    for (const message of skippedMessages(path, skipped)) this.#tell(message);
    for (const each of skipped) this.#printEvent('skipped', path, each);
    const offered = await offerItem(this.#agent, item, this.#options);
    const { entryId: entry, shortId, name, size, file, original, isEarlier, isInPlace } = offered;
    const open = this.#open.size < OPEN_FILES_MAX ? file : undefined;
    if (open !== undefined) this.#open.add(open);
    else await file?.close();
    this.offeredPaths.add(path);
    this.#offers.set(entry, { ...offered, path, item, original, file: open, state: 'offered' });
    const files = folder?.original.members.filter(({ kind }) => kind !== 'folder').length;
    // The recipients' download limits are unknown here, so the default limit is assumed.
    const onRequest = (!this.#pool.isOwn && !isAutoDownloaded(size)) || undefined;
    const facts = { size, files, isEarlier: isEarlier || undefined, isInPlace, onRequest };
    this.#printEvent('offered', path, { entry, shortId, ...facts });
    this.#tell(offeredMessage({ name, ...facts }, this.#pool));
  }

  /**
   * Handles an original that the agent has lost. Gives the agent a copy if this command still has the file open and
   * unchanged. If the file is only unreadable, as on an unresponsive disk, pauses and keeps the offer.
   */
  async #replaceOriginal(offer: Offer): Promise<void> {
    const agent = this.#agent;
    if (offer.file !== undefined && (await copyOriginal(agent, offer, this.#options))) {
      offer.original = undefined;
    } else if (await this.#failIfChanged(agent, offer)) return;
    else {
      if (!offer.isUnreadable) this.#tell(`${offer.path} cannot be read now. Its offer stays.`);
      offer.isUnreadable = true;
      await setTimeout(UNREADABLE_PAUSE_MS);
      await stateOfOffer(agent, this.#pool.id, offer.entryId);
    }
    offer.state = 'offered';
  }

  /** Fails the offer if its original has changed. Resolves to false if the original may still be unchanged. */
  async #failIfChanged(agent: AgentConnection, offer: Offer): Promise<boolean> {
    const { original, path, entryId, shortId } = offer;
    const change = original && (await firstChange(original));
    if (original !== undefined && (change?.how ?? 'cannot be read') === 'cannot be read')
      return false;
    offer.state = 'failed';
    const words = original === undefined ? `${path} has changed.` : await changeInWords(original);
    const error = new AgentError('SEND_ORIGINAL_LOST', words);
    // The offer is retracted, because recipients would otherwise wait for the file forever.
    if (!offer.isEarlier) await retractOffer(agent, this.#pool.id, entryId);
    this.#printEvent('originalLost', path, { entry: entryId, shortId });
    if (this.#offers.size > 1) this.#tell(`${path} was not delivered. ${error.detail}`);
    this.failure ??= error;
    return true;
  }

  #showReading({ name, bytes, size }: Parameters<NonNullable<OfferOptions['onRead']>>[0]): void {
    if (!this.#line.isVisible) return;
    this.#line.show(
      size === undefined
        ? plainLine(`reading ${bytesInWords(bytes)} of ${name}`)
        : progressLine({ name, size, bytes, bytesPerSecond: 0 }, this.#line.columns, 'reading'),
    );
  }

  #showProgress(progress: AgentProgress): void {
    const offer = this.#offers.get(progress.entry);
    if (offer?.state !== 'offered') return;
    const { entry, devices, mailbox, withoutSpace = [] } = progress;
    if ((mailbox === 'tooLarge' || mailbox === 'noRoom') && !offer.isRefused) {
      offer.isRefused = true;
      this.#tell(mailboxRefusalMessage(offer.name, mailbox));
    }
    if (devices === 0) for (const person of withoutSpace) this.#tellNoSpace(offer, person);
    if (devices > 0) {
      offer.state = 'delivered';
      this.#printEvent('delivered', offer.path, { entry, devices });
      this.#tell(deliveredMessage(offer.name, devices, this.#pool));
    } else if (mailbox === 'left') {
      offer.state = 'left';
      this.#printEvent('leftInMailbox', offer.path, { entry });
      this.#tell(`${offer.name} is left in the mailbox of ${this.#pool.name}.`);
    } else if (progress.isOriginalLost) offer.state = 'lost';
    else if (progress.online === 0 && progress.bytes === 0 && mailbox !== 'uploading') {
      const { device, name } = this.#pool;
      this.#line.show(plainLine(`Waiting for ${device?.name ?? `somebody in ${name}`}`));
      if (this.#hasWarnedNobodyOnline) return;
      this.#hasWarnedNobodyOnline = true;
      this.#line.printMessage(nobodyOnlineMessage(progress.awaited ?? [], this.#pool));
    } else if (this.#line.isVisible) {
      this.#line.show(progressLine({ ...progress, name: offer.name }, this.#line.columns));
    }
  }

  #tellNoSpace(offer: Offer, person: string): void {
    offer.toldWithoutSpace ??= new Set();
    if (offer.toldWithoutSpace.has(person)) return;
    offer.toldWithoutSpace.add(person);
    this.#printEvent('noRoom', offer.path, { entry: offer.entryId, person });
    this.#tell(noSpaceMessage(offer.name, person));
  }

  #tell(message: string): void {
    this.#line.hide();
    this.#line.printMessage(plainLine(message));
  }

  /** Prints a JSON event if --json was given. */
  #printEvent(event: string, file: string, facts: object): void {
    const { id, name } = this.#pool;
    if (this.#json) this.#line.printResult(jsonLine({ event, file, pool: { id, name }, ...facts }));
  }
}

interface OfferInPlace {
  readonly entryId: string;
  readonly item: ItemToSend;
  /** The file is set if it is still open. Otherwise the item is read from its path. */
  readonly file?: FileToSend | undefined;
}

/**
 * Gives the agent a copy of an item that was offered in place. Resolves to false if the content no longer matches the
 * offer or cannot be read.
 */
async function copyOriginal(
  agent: AgentConnection,
  { entryId, item, file }: OfferInPlace,
  offerOptions: OfferOptions,
): Promise<boolean> {
  const options = { ...offerOptions, again: false, isInPlace: false };
  const { pool } = options.to;
  if (file !== undefined && !(await file.isUnchanged().catch(() => false))) return false;
  try {
    const copy = await (file
      ? copyOpenFile(agent, file, options)
      : offerItem(agent, item, options));
    // If the copy made a new offer, the file was rewritten with the same size and modification time. Nobody asked to
    // send the new content.
    if (!copy.isEarlier) await retractOffer(agent, pool, copy.entryId);
  } catch (error) {
    if (['SEND_CHANGED', 'SEND_UNREADABLE'].includes(failureOf(error)?.code ?? '')) return false;
    throw error;
  }
  return (await stateOfOffer(agent, pool, entryId)) === 'here';
}

/** Returns the state of an offered file after the agent has checked its original, or undefined if the offer was retracted. */
async function stateOfOffer(
  agent: AgentConnection,
  pool: string,
  entry: string,
): Promise<FileState | undefined> {
  try {
    return (await agent.request(FILES.findFile, { choice: entry, pool })).state;
  } catch (error) {
    if (failureOf(error)?.code === 'FILE_UNKNOWN') return undefined;
    throw error;
  }
}

async function retractOffer(agent: AgentConnection, pool: string, entry: string) {
  await agent.request(FILES.changeFile, { action: 'retract', pool, entry });
}
