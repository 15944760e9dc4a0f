// Prints the agent's output for programs as one JSON object per line, and reads answers from standard input.

import type { CommandContext, InputLines } from '@rockpool/cli';
import type { AlwaysOnUpdate, ClientView, LinkingView, PoolView } from '@rockpool/client-core';
import type { AgentMode } from '../agent/always-on-settings.ts';
import { eventOf } from '../agent/event-of.ts';
import type { MessageEvents } from '../agent/message-events.ts';
import { allPools, fileEntries, poolSummaries } from '../agent/pool-facts.ts';
import type { PoolWarning } from '../agent/pool-warnings.ts';
import type { Update } from '../agent/report-entries.ts';
import type { AgentScreen } from '../agent/run-agent.ts';
import type { Notice } from '../agent/running-features.ts';
import { versionText } from '../agent/version-warning.ts';
import { jsonLine } from '../platform/plain-text.ts';

export class JsonScreen implements AgentScreen {
  readonly #terminal: CommandContext['terminal'];
  readonly #input: InputLines;
  readonly #events: readonly MessageEvents[];
  #lastStatus = '';
  #copyWarning: string | undefined;
  #refusal: string | undefined;
  #isAlwaysOn = false;
  /** Maps a file's entry id to the byte count in its last progress event. */
  readonly #reportedBytes = new Map<string, number>();

  constructor(
    terminal: CommandContext['terminal'],
    input: InputLines,
    events: readonly MessageEvents[] = [],
  ) {
    this.#events = events;
    this.#terminal = terminal;
    this.#input = input;
  }

  close(): void {
    this.#write({ event: 'stopped' });
  }

  mode({ isAlwaysOn, isForEverybody, diskLimitBytes }: AgentMode): void {
    this.#isAlwaysOn = isAlwaysOn;
    const limit = Number.isFinite(diskLimitBytes) ? { diskLimitBytes } : {};
    this.#write({ event: 'mode', isAlwaysOn, isForEverybody, ...limit });
  }

  alwaysOn(update: AlwaysOnUpdate): void {
    this.#write(update);
  }

  linking(step: LinkingView): void {
    if (step.step === 'waiting') {
      const { code, link, expiryMs } = step;
      this.#write({ event: 'code', code, link, expiresMs: expiryMs });
    } else if (step.step === 'comparing' && step.answered) {
      this.#write({ event: 'answered', digits: step.digits });
    }
  }

  async confirmDigits(digits: string, signal: AbortSignal): Promise<boolean | undefined> {
    this.#write({ event: 'digits', digits });
    for (;;) {
      const line = await this.#input.next(signal);
      if (line === undefined) return undefined;
      const same = readAnswer(line);
      if (same !== undefined) return same;
    }
  }

  paperKey(text: string): void {
    this.#write({ event: 'paperKey', text });
  }

  inviteUnused(message: string): void {
    this.#write({ event: 'inviteUnused', message });
  }

  linked({ me }: ClientView): void {
    this.#write({ event: 'linked', user: me?.userId, name: me?.name, device: me?.deviceId });
  }

  signInEnded(atMs: number): void {
    this.#write({ event: 'expired', atMs });
  }

  update(update: Update): void {
    const event = eventOf(update, this.#events);
    // A whisper gets its own event name, so that a program that forwards every `message` event does not publish it.
    const isWhisper = event.event === 'message' && event.whisperTo !== undefined;
    const onRequest = update.kind === 'entry' && update.onRequest === true && !this.#isAlwaysOn;
    this.#write({
      ...event,
      ...(isWhisper && { event: 'whisper' }),
      ...(onRequest && { onRequest }),
    });
  }

  log(line: string): void {
    this.#terminal.error(line);
  }

  notice({ json }: Notice): void {
    this.#write(json);
  }

  warning(warning: PoolWarning): void {
    this.#write({ event: 'warning', ...warning });
    // Standard error gets a line too, for the log of a background agent. The line has no details, because that log must
    // not contain names.
    const subject = warning.needsUpdate ? 'Update Rockpool' : 'Something needs you';
    this.#terminal.error(`${subject}: see \`rockpool status --agent\`.`);
  }

  status(view: ClientView): void {
    const { server, me } = view;
    for (const pool of allPools(view)) this.#progress(pool);
    const copyWarning = me?.copyWarning;
    // The warning also goes to standard error, because a background agent's log does not include standard output.
    if (copyWarning !== undefined && this.#copyWarning === undefined)
      this.#terminal.error(copyWarning);
    this.#copyWarning = copyWarning;
    const refusal = server.versionError && versionText(server.versionError);
    if (refusal !== undefined && refusal !== this.#refusal) this.#terminal.error(refusal);
    this.#refusal = refusal;
    const status = {
      event: 'status',
      server: server.status,
      ...(server.node === undefined ? {} : { node: server.node }),
      ...(server.versionError && { refused: server.versionError.code }),
      ...(me === undefined ? {} : { hidesAddress: me.hidesAddress }),
      ...(me?.cannotConnect === undefined ? {} : { cannotConnect: me.cannotConnect }),
      ...(me?.signInWarning === undefined ? {} : { signInWarning: me.signInWarning }),
      ...(copyWarning === undefined ? {} : { copyWarning }),
      ...(me?.firstSync === undefined
        ? {}
        : { waitsFor: { devices: me.firstSync.deviceIds, pools: me.firstSync.poolIds } }),
      pools: poolSummaries(view),
    };
    const line = jsonLine(status);
    if (line === this.#lastStatus) return;
    this.#lastStatus = line;
    this.#terminal.out(line);
  }

  /** Reports running downloads. The engine updates their progress twice a second. */
  #progress(pool: PoolView): void {
    for (const { id, name, size, transfer } of fileEntries(pool)) {
      const isReported = this.#reportedBytes.get(id) === transfer.bytesHeld;
      if (transfer.state !== 'receiving' || isReported) continue;
      this.#reportedBytes.set(id, transfer.bytesHeld);
      const { bytesHeld: bytes, bytesPerSecond } = transfer;
      const { id: poolId, name: poolName } = pool;
      const inPool = { id: poolId, name: poolName };
      this.#write({
        event: 'progress',
        pool: inPool,
        entry: id,
        name,
        size,
        bytes,
        bytesPerSecond,
      });
    }
  }

  #write(event: object): void {
    this.#terminal.out(jsonLine(event));
  }
}

/** Parses `{"same":true}` or `{"same":false}`, and returns undefined for anything else. Never throws. */
export function readAnswer(line: string): boolean | undefined {
  try {
    const value: unknown = JSON.parse(line);
    if (typeof value !== 'object' || value === null || !('same' in value)) return undefined;
    return typeof value.same === 'boolean' ? value.same : undefined;
  } catch {
    return undefined;
  }
}
