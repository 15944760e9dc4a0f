// [REC-17] Tracks which version the devices of a pool run, and whether they join chats automatically. Each device
// states both in a `program` record, so they are known while it is offline. A device whose store was restored from an
// older copy also uses that record to withdraw its earlier reports of what it stores.

import { type Bytes, equalBytes, toHex, VERSION } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { type StoredRecord, shownTime } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { NewestRecords, NewestRule } from '../../records/readers.ts';
import type { DeviceView } from '../../view/pool.ts';

interface Program {
  readonly version: string;
  readonly abilities: readonly string[];
}

interface RecordedProgram extends Program {
  /** The incarnation of the log that contains the record. */
  readonly incarnation: Bytes;
}

/** Returns the body of this device's `program` record. */
export function ownProgram({ joinsOnRequest }: Pick<Platform, 'joinsOnRequest'>) {
  return { v: 1, version: VERSION, abilities: joinsOnRequest ? [] : ['chats'] } as const;
}

/** All device ids in this interface are in hex. */
export interface ProgramsDeps {
  newestRecords<Value>(rule: NewestRule<Value>): NewestRecords<Value>;
  /** Returns the device's id, followed by the id that it had before its last key renewal. */
  idsOf(device: string): readonly string[];
  changed(device: string): void;
  /** [CLI-47] Called when the device has withdrawn its reports, made before this time, that it stores files. */
  onWithdrawn(device: string, beforeMs: number): void;
  /**
   * [CLI-47] Called when the device has withdrawn its reports of which records it stores. Those reports carry no time,
   * so this is called only when the withdrawal first arrives; a later call would discard newer reports too.
   */
  onNewWithdrawal(device: string): void;
}

export class Programs {
  readonly #deps: ProgramsDeps;
  readonly #programRecords: NewestRecords<RecordedProgram>;
  readonly #withdrawn: NewestRecords<number>;

  constructor(deps: ProgramsDeps) {
    this.#deps = deps;
    this.#programRecords = deps.newestRecords({
      read: programIn,
      changed: (_, id) => deps.changed(id),
    });
    this.#withdrawn = deps.newestRecords({
      read: withdrawalIn,
      changed: (ms, device, isNew) => {
        if (isNew) deps.onNewWithdrawal(device);
        for (const id of deps.idsOf(device)) deps.onWithdrawn(id, ms);
      },
    });
  }

  /** [CLI-47] Returns true if the device's newest `program` record is in a log with a different incarnation. */
  isNamedElsewhere(device: string, incarnation: Bytes): boolean {
    const [named] = this.#deps.idsOf(device).flatMap((id) => this.#programRecords.of(id) ?? []);
    return named !== undefined && !equalBytes(named.incarnation, incarnation);
  }

  /** [CLI-47] Returns true if the device has withdrawn what it reported at this time. */
  hasWithdrawn(device: string, ms: number): boolean {
    return ms < (this.#withdrawn.of(device) ?? 0);
  }

  /** Returns true if the device's newest `program` record has this version and these abilities. */
  isNamedAs(device: string, program: Program): boolean {
    const { version, abilities = [] } = this.#programRecords.of(device) ?? {};
    return version === program.version && abilities.join() === program.abilities.join();
  }

  /**
   * Returns an empty object for a device without a `program` record. After a key renewal, the record of the device's
   * former id is used until it writes a new one.
   */
  view(device: string): Pick<DeviceView, 'version' | 'lacks'> {
    const [program] = this.#deps.idsOf(device).flatMap((id) => this.#programRecords.of(id) ?? []);
    if (program === undefined) return {};
    const { version, abilities } = program;
    return abilities.includes('chats') ? { version } : { version, lacks: ['chats'] };
  }
}

function programIn(record: StoredRecord): readonly [device: string, RecordedProgram] | undefined {
  const { kind, device, incarnation } = record.header;
  const body = kind === 'program' ? secondBodyOf(record) : undefined;
  return body?.kind === 'program' ? [toHex(device), { ...body, incarnation }] : undefined;
}

function withdrawalIn(record: StoredRecord): readonly [device: string, ms: number] | undefined {
  const body = record.header.kind === 'program' ? secondBodyOf(record) : undefined;
  const isAnew = body?.kind === 'program' && body.anew === 1;
  return isAnew ? [toHex(record.header.device), shownTime(record).ms] : undefined;
}
