// Provides what nearby sending and receiving share: this machine's identity, the prompt about the digits, progress, and
// the exit code.

import { access, constants, mkdir } from 'node:fs/promises';
import { isIP } from 'node:net';
import { hostname } from 'node:os';
import { type CommandContext, InputLines, type OptionValues } from '@rockpool/cli';
import type { Given } from '../../agent/control-client.ts';
import { AgentConnection } from '../../agent/control-client.ts';
import type { Request } from '../../agent/request.ts';
import { LiveLine } from '../../cli/live-line.ts';
import { progressLine } from '../../cli/progress-line.ts';
import { AGENT_OPTIONS, withExitCode } from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { saveError } from '../../platform/saving/save-file.ts';
import { accountDirectory } from '../../platform/settings.ts';
import { LIMITS, UNLIMITED_GRANT_BYTES } from '../limits/requests.ts';
import type { OwnDevice, Self } from './greeting.ts';
import { NEARBY } from './requests.ts';
import type { Item } from './send-nearby.ts';
import type { Pace } from './wire.ts';

const TYPED_AHEAD_MS = 50;
export const NEARBY_OPTIONS = {
  to: {
    value: 'NAME|ADDRESS:PORT',
    help: 'the beginning of a name in the list, or an address in it; ADDRESS:PORT needs no discovery',
  },
  text: { value: 'TEXT', help: 'a text to send' },
  into: { value: 'DIR', help: 'the directory to save in' },
  follow: { help: 'go on waiting after the first sender' },
  name: { value: 'NAME', help: 'how the other side sees you (default: the name of this device)' },
  listen: {
    value: 'ADDRESS:PORT',
    help: 'receive there, unannounced; for networks that block discovery',
  },
  ...AGENT_OPTIONS,
} as const;

export type NearbyOptions = OptionValues<typeof NEARBY_OPTIONS>;

export class NearbyTask {
  readonly line: LiveLine;
  readonly signal: AbortSignal;
  readonly #context: CommandContext;
  readonly #options: NearbyOptions;
  readonly #input: InputLines;
  #started: { readonly item: Item; readonly ms: number } | undefined;

  private constructor(context: CommandContext, options: NearbyOptions, signal: AbortSignal) {
    this.#context = context;
    this.#options = options;
    this.#input = new InputLines(context.terminal.input);
    this.line = new LiveLine(context.terminal);
    this.signal = signal;
  }

  /** Runs a nearby command, and resolves to the exit code. */
  static run(
    context: CommandContext,
    options: NearbyOptions,
    run: (task: NearbyTask) => Promise<void>,
  ): Promise<number> {
    return withExitCode(context, options, (signal) => {
      const task = new NearbyTask(context, options, signal);
      return run(task).finally(() => task.line.hide());
    });
  }

  /** Returns this machine's identity. Without a running agent, the machine has no device key and is a stranger to everybody. */
  async self(): Promise<Self> {
    const state = await this.#ask(NEARBY.nearby, {});
    const name = this.#options.name?.trim() || state?.name || hostname() || 'Computer';
    if (state === undefined) return { name };
    const device: OwnDevice = {
      prove: async (challenge) => (await this.#ask(NEARBY.nearbyProve, { challenge })) ?? '',
      check: async (challenge, proof) =>
        (await this.#ask(NEARBY.nearbyCheck, { challenge, proof })) ?? null,
    };
    return { name, device, pace: this.#pace() };
  }

  /**
   * The bytes pass through this process instead of the agent, so the process asks the agent for a share of the rate
   * limits, a little at a time.
   */
  #pace(): Pace {
    const granted = { up: 0, down: 0 };
    return async (direction, bytes) => {
      // Each transfer begins with a call for 0 bytes. That call discards the remaining allowance, which may predate a
      // change of the limits.
      if (bytes === 0) granted[direction] = Math.min(0, granted[direction]);
      granted[direction] -= bytes;
      while (granted[direction] <= 0) {
        // If the agent has stopped, no limit applies.
        const more = (await this.#ask(LIMITS.grant, { direction })) ?? UNLIMITED_GRANT_BYTES;
        if (more === 0) throw new AgentError('NEARBY_PAUSED');
        granted[direction] += more;
      }
    };
  }

  /** Sends one request to the agent. Returns undefined if no agent answers. */
  async #ask<Input, Result>(request: Request<Input, Result>, input: NoInfer<Given<Input>>) {
    try {
      const agent = await AgentConnection.open(
        await accountDirectory(this.#options, this.#context.env),
      );
      return await agent.request(request, input).finally(() => agent.close());
    } catch {
      return undefined;
    }
  }

  /** Prints `event` as JSON with `--json`, and otherwise prints `words` as a result or as a message. */
  tell(event: object, words: string, as: 'result' | 'message' = 'message'): void {
    if (this.#options.json) this.line.printResult(jsonLine(event));
    else if (as === 'result') this.line.printResult(words);
    else this.line.printMessage(plainLine(words));
  }

  /**
   * Asks a yes-or-no question. Returns false for no, and also if `over` aborts. Rejects with NEARBY_NO_ANSWER once the
   * input has ended.
   */
  async confirm(question: string, over: AbortSignal): Promise<boolean> {
    const isTyped = this.#context.terminal.askSecret !== undefined;
    // Input that a person typed earlier was meant for another question, so it is discarded. A script's input is kept,
    // because a script writes its answers in advance.
    while (isTyped && (await this.#input.next(AbortSignal.timeout(TYPED_AHEAD_MS))) !== undefined);
    for (;;) {
      // The question is printed as a message, because a narrow terminal would cut off the live line.
      this.line.hide();
      this.line.printMessage(`${question} [y/n]`);
      const ended = AbortSignal.any([this.signal, over]);
      const answer = await this.#input.next(ended);
      if (answer === undefined && !ended.aborted) throw new AgentError('NEARBY_NO_ANSWER');
      if (answer === undefined || /^no?$/i.test(answer)) return false;
      if (/^y(es)?$/i.test(answer)) return true;
    }
  }

  readonly showProgress = (item: Item, bytes: number): void => {
    const started = this.#started?.item === item ? this.#started : { item, ms: performance.now() };
    const seconds = (performance.now() - started.ms) / 1000;
    const bytesPerSecond = seconds < 0.5 ? 0 : bytes / seconds;
    this.#started = started;
    this.line.show(progressLine({ ...item, bytes, bytesPerSecond }, this.line.columns));
  };
}

/** Creates the directory and checks that it is writable, so that a failure shows before anybody has begun to send. */
export async function prepareDirectory(directory: string): Promise<void> {
  try {
    await mkdir(directory, { recursive: true });
    await access(directory, constants.W_OK);
  } catch (error) {
    throw saveError(error, directory);
  }
}

export const spacedDigits = (digits: string) => `${digits.slice(0, 3)} ${digits.slice(3)}`;

/** Parses an address with a port, such as `192.0.2.7:4000`, `[2001:db8::7]:4000` or `desk.lan:4000`. */
export function parseAddress(typed: string): { address: string; port: number } | undefined {
  const [, v6, host, port] = /^(?:\[(.+)\]|([\w.-]+)):(\d{1,5})$/.exec(typed.trim()) ?? [];
  const address = v6 ?? host ?? '';
  const isAddress = isIP(address) !== 0 || /[a-z]/i.test(host ?? '');
  return isAddress && Number(port) < 65_536 ? { address, port: Number(port) } : undefined;
}
