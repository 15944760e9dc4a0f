// `rockpool send`: offers files in a pool, and waits until a recipient has all of each file.

import { type CommandContext, readArguments, type Subcommand, UsageError } from '@rockpool/cli';
import { bytesInWords, type FileOffer, isAutoDownloaded } from '@rockpool/client-core';
import { type AgentProgress, DELIVERIES_MAX, type Recipient } from '../control/messages.ts';
import { failureOf } from '../failure.ts';
import { jsonLine, plainLine } from '../plain-text.ts';
import { type FileToSend, findFilesToSend, openFileToSend } from './file-to-send.ts';
import { LiveLine } from './live-line.ts';
import { mediaTypeOf } from './media-type.ts';
import type { NamedFile } from './named-files.ts';
import { progressLine } from './progress-line.ts';
import { deliveredMessage, nobodyOnlineMessage, unfinishedMessage } from './send-messages.ts';
import {
  AGENT_OPTIONS,
  AGENT_OPTIONS_USAGE,
  type AgentTask,
  recipientOf,
  TO_USAGE,
  withAgent,
} from './with-agent.ts';

export const sendCommand: Subcommand = {
  name: 'send',
  summary: 'offers files in a pool and waits until a recipient has them',
  usage: [
    'rockpool send FILE… --to POOL [--no-wait] [--again]',
    '',
    TO_USAGE,
    '  --no-wait          do not wait for the delivery; the agent delivers the files later',
    '  --again            offer a file again even if this device already offers it',
    AGENT_OPTIONS_USAGE,
  ].join('\n'),
  run(context: CommandContext): Promise<number> {
    const { values: options, positionals } = readArguments(context.args, {
      ...AGENT_OPTIONS,
      to: { type: 'string' },
      'no-wait': { type: 'boolean' },
      again: { type: 'boolean' },
    });
    const { to } = options;
    if (to === undefined) throw new UsageError('--to POOL is missing');
    if (positionals.length === 0) throw new UsageError('name the files to send');
    if (positionals.length > DELIVERIES_MAX) {
      throw new UsageError(`rockpool send takes at most ${DELIVERIES_MAX} files at once`);
    }
    let sender: FileSender | undefined;
    const send = async (task: AgentTask) => {
      const pool = await recipientOf(task.agent, to);
      sender = new FileSender(context, task, pool, options);
      // Checks all files first, so that one wrong path does not leave only some files offered.
      const files = await findFilesToSend(positionals);
      try {
        await sender.offerAll(files);
        if (options['no-wait'] !== true) await sender.waitForDelivery();
      } finally {
        sender.close();
      }
      if (sender.failure !== undefined) throw sender.failure;
    };
    return withAgent(context, options, send, () => {
      const notOffered = new Set(positionals);
      for (const path of sender?.offeredPaths ?? []) notOffered.delete(path);
      return unfinishedMessage([...notOffered], sender?.notDelivered() ?? []);
    });
  },
};

interface Offer {
  readonly path: string;
  readonly name: string;
  readonly size: number;
  delivered: boolean;
}

/** Errors that concern only one file; the other files are still sent. */
const SINGLE_FILE_ERRORS = ['SEND_UNREADABLE', 'SEND_CHANGED'];

class FileSender {
  /** The error of the first file that could not be offered. */
  failure: unknown;
  /** The paths that the person typed. */
  readonly offeredPaths = new Set<string>();
  readonly #terminal: CommandContext['terminal'];
  readonly #line: LiveLine;
  readonly #agent: AgentTask['agent'];
  readonly #pool: Recipient;
  readonly #json: boolean;
  readonly #again: boolean;
  /** By entry. */
  readonly #offers = new Map<string, Offer>();
  #hasWarnedNobodyOnline = false;

  constructor(
    context: CommandContext,
    { agent }: AgentTask,
    pool: Recipient,
    options: { readonly json?: boolean; readonly again?: boolean },
  ) {
    this.#terminal = context.terminal;
    this.#line = new LiveLine(context.terminal);
    this.#agent = agent;
    this.#pool = pool;
    this.#json = options.json === true;
    this.#again = options.again === true;
  }

  /** Paths of offered files that nobody else has yet. */
  notDelivered(): readonly string[] {
    return [...this.#offers.values()].filter((offer) => !offer.delivered).map(({ path }) => path);
  }

  close(): void {
    this.#line.hide();
  }

  async offerAll(files: readonly NamedFile[]): Promise<void> {
    for (const file of files) {
      try {
        await this.#offer(file);
      } catch (error) {
        const failure = failureOf(error);
        if (files.length === 1 || !SINGLE_FILE_ERRORS.includes(failure?.code ?? '')) throw error;
        this.failure ??= error;
        this.#line.hide();
        this.#terminal.error(plainLine(`${file.path} was not offered. ${failure?.message}`));
      }
    }
  }

  async #offer(named: NamedFile): Promise<void> {
    const file = await openFileToSend(named);
    try {
      const { name, size } = file;
      const offer = (await this.#agent.request(
        {
          op: 'offer',
          pool: this.#pool.id,
          name,
          size,
          mediaType: mediaTypeOf(name),
          ...(this.#again ? { again: true } : {}),
        },
        { read: (offset, length) => this.#read(file, offset, length) },
      )) as FileOffer;
      this.offeredPaths.add(named.path);
      this.#offers.set(offer.entryId, { path: named.path, name, size, delivered: false });
      this.#reportOffer(named.path, file, offer);
    } finally {
      await file.close();
    }
  }

  #reportOffer(path: string, { name, size }: FileToSend, { entryId, isEarlier }: FileOffer): void {
    const isEarlierOffer = isEarlier === true;
    const onRequest = !isAutoDownloaded(size);
    this.#line.hide();
    this.#printEvent('offered', path, {
      entry: entryId,
      size,
      ...(isEarlierOffer ? { isEarlier } : {}),
      ...(onRequest ? { onRequest } : {}),
    });
    const sentences = [
      isEarlierOffer
        ? `${name} is already offered in ${this.#pool.name} (${bytesInWords(size)}); use --again to offer it again.`
        : `${name} is offered in ${this.#pool.name} (${bytesInWords(size)}).`,
    ];
    if (onRequest) {
      sentences.push(
        'A file of this size is not downloaded automatically: recipients use Fetch in the browser, or rockpool receive.',
      );
    }
    this.#terminal.error(plainLine(sentences.join(' ')));
  }

  #read(file: FileToSend, offset: number, length: number) {
    const { name, size } = file;
    const progress = { name, size, bytes: offset, bytesPerSecond: 0 };
    this.#line.show(progressLine(progress, this.#line.columns, 'reading'));
    return file.read(offset, length);
  }

  async waitForDelivery(): Promise<void> {
    const entries = [...this.#offers.keys()];
    if (entries.length === 0) return;
    await this.#agent.request(
      {
        op: 'delivery',
        pool: this.#pool.id,
        entries,
        ...(this.#pool.device && { device: this.#pool.device.id }),
      },
      { onProgress: (progress) => this.#showProgress(progress) },
    );
  }

  #showProgress(progress: AgentProgress): void {
    const offer = this.#offers.get(progress.entry);
    if (offer === undefined || offer.delivered) return;
    if (progress.devices > 0) {
      offer.delivered = true;
      this.#line.hide();
      const { entry, devices } = progress;
      this.#printEvent('delivered', offer.path, { entry, devices });
      this.#terminal.error(deliveredMessage(offer.name, devices, this.#pool));
    } else if (progress.online === 0 && progress.bytes === 0) {
      const { device, name } = this.#pool;
      this.#line.show(plainLine(`Waiting for ${device?.name ?? `somebody in ${name}`}`));
      if (this.#hasWarnedNobodyOnline) return;
      this.#hasWarnedNobodyOnline = true;
      this.#line.printMessage(nobodyOnlineMessage(progress.awaited ?? [], this.#pool));
    } else this.#line.show(progressLine(progress, this.#line.columns));
  }

  /** Prints a JSON event if --json was given. */
  #printEvent(event: string, file: string, facts: object): void {
    const { id, name } = this.#pool;
    if (this.#json) this.#terminal.out(jsonLine({ event, file, pool: { id, name }, ...facts }));
  }
}
