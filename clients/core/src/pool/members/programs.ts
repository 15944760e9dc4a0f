// [REC-17] Which version the devices of a pool run, and whether they join chats by themselves. Each names that in a record, so
// it is known while the device is away.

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

interface Named extends Program {
  /** The log that has the record. */
  readonly incarnation: Bytes;
}

/** The body of this device's record. */
export function ownProgram({ joinsOnRequest }: Pick<Platform, 'joinsOnRequest'>) {
  return { v: 1, version: VERSION, abilities: joinsOnRequest ? [] : ['chats'] } as const;
}

/** Devices are hex throughout. */
export interface ProgramsDeps {
  newestRecords<Value>(rule: NewestRule<Value>): NewestRecords<Value>;
  /** The device's id, followed by the one that it had before its last renewal. */
  idsOf(device: string): readonly string[];
  changed(device: string): void;
  /** [CLI-47] The copies that the device has confirmed before this time count no more. */
  onWithdrawn(device: string, beforeMs: number): void;
  /** [CLI-47] The same for its records. What it has said of them has no time, so this is called only when the withdrawal arrives. */
  onNewWithdrawal(device: string): void;
}

export class Programs {
  readonly #deps: ProgramsDeps;
  readonly #named: NewestRecords<Named>;
  readonly #withdrawn: NewestRecords<number>;

  constructor(deps: ProgramsDeps) {
    this.#deps = deps;
    this.#named = deps.newestRecords({ read: programIn, changed: (_, id) => deps.changed(id) });
    this.#withdrawn = deps.newestRecords({
      read: withdrawalIn,
      changed: (ms, device, isNew) => {
        if (isNew) deps.onNewWithdrawal(device);
        for (const id of deps.idsOf(device)) deps.onWithdrawn(id, ms);
      },
    });
  }

  /** [CLI-47] Whether the device has named its program last in another log than this one. */
  isNamedElsewhere(device: string, incarnation: Bytes): boolean {
    const [named] = this.#deps.idsOf(device).flatMap((id) => this.#named.of(id) ?? []);
    return named !== undefined && !equalBytes(named.incarnation, incarnation);
  }

  /** [CLI-47] Whether the device has withdrawn what it said at this time. */
  hasWithdrawn(device: string, ms: number): boolean {
    return ms < (this.#withdrawn.of(device) ?? 0);
  }

  /** Whether the device's newest record names this program. */
  isNamedAs(device: string, program: Program): boolean {
    const { version, abilities = [] } = this.#named.of(device) ?? {};
    return version === program.version && abilities.join() === program.abilities.join();
  }

  /** Empty for a device that has named no program. Renewed keys run the program of the former ones until they name their own. */
  view(device: string): Pick<DeviceView, 'version' | 'lacks'> {
    const [program] = this.#deps.idsOf(device).flatMap((id) => this.#named.of(id) ?? []);
    if (program === undefined) return {};
    const { version, abilities } = program;
    return abilities.includes('chats') ? { version } : { version, lacks: ['chats'] };
  }
}

function programIn(record: StoredRecord): readonly [device: string, Named] | undefined {
  const { kind, device, incarnation } = record.header;
  const body = kind === 'program' ? secondBodyOf(record) : undefined;
  return body?.kind === 'program' ? [toHex(device), { ...body, incarnation }] : undefined;
}

function withdrawalIn(record: StoredRecord): readonly [device: string, ms: number] | undefined {
  const body = record.header.kind === 'program' ? secondBodyOf(record) : undefined;
  const isAnew = body?.kind === 'program' && body.anew === 1;
  return isAnew ? [toHex(record.header.device), shownTime(record).ms] : undefined;
}
