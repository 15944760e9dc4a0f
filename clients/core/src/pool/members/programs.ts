// [REC-17] Which version the devices of a pool run, and what they can do. Each names that in a record, so it is known while the
// device is away.

import { toHex, VERSION } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import { deviceOf, type HeldRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { NewestRecords, NewestRule, RecordReader } from '../../records/readers.ts';
import { ABILITIES, type Ability, type DeviceView } from '../../view/pool.ts';

interface Program {
  readonly version: string;
  readonly abilities: readonly string[];
}

/** [BOX-22] People miss nothing without this ability, so no view names it. */
const OLD_LOGS = 'oldLogs';

/** The body of this device's record. */
export function ownProgram({ joinsOnRequest }: Pick<Platform, 'joinsOnRequest'>) {
  const abilities = ABILITIES.filter((it) => it !== 'chats' || !joinsOnRequest);
  return { v: 1, version: VERSION, abilities: [...abilities, OLD_LOGS] } as const;
}

/** Devices are hex throughout. */
export interface ProgramsHost {
  newestRecords(rule: NewestRule<Program>): NewestRecords<Program>;
  /** The device's id, followed by the one that it had before its last renewal. */
  idsOf(device: string): readonly string[];
  changed(device: string): void;
}

export class Programs implements RecordReader {
  readonly #host: ProgramsHost;
  readonly #named: NewestRecords<Program>;
  /** Devices that have done what comes after naming the program. One that has named none runs a release up to 0.3.0. */
  readonly #introduced = new Set<string>();
  /** Devices that last connected with such a release. They may have gone back to it, so their records do not count. */
  readonly #unnamed = new Set<string>();
  /** Each is an ability and a device that was seen to use it. */
  readonly #shown = new Set<string>();

  constructor(host: ProgramsHost) {
    this.#host = host;
    this.#named = host.newestRecords({ read: programIn, changed: (_, id) => host.changed(id) });
  }

  add({ header: { kind }, logKey }: HeldRecord): void {
    if (kind === 'profile' || kind === 'device') this.onIntroduced(deviceOf(logKey));
  }

  /** Also for a connection of level 1, because a further device of the first release writes no name. */
  onIntroduced(device: string): void {
    if (this.#introduced.has(device)) return;
    this.#introduced.add(device);
    this.#host.changed(device);
  }

  onConnected(device: string, namesProgram: boolean): void {
    if (namesProgram !== this.#unnamed.has(device)) return;
    if (namesProgram) this.#unnamed.delete(device);
    else this.#unnamed.add(device);
    this.#host.changed(device);
  }

  /** Released devices name no abilities, but some show one by using it. */
  onShown(device: string, ability: Ability): void {
    if (this.has(device, ability)) return;
    this.#shown.add(`${ability} ${device}`);
    this.#host.changed(device);
  }

  /** Whether the device is known to have the ability. */
  has(device: string, ability: Ability): boolean {
    const isNamed = this.#of(device)?.abilities.includes(ability) === true;
    return isNamed || this.#shown.has(`${ability} ${device}`);
  }

  /** Whether the device is known to run a release up to 0.4.0. Those read no sums of old logs [BOX-22], and leave no file to a backup. */
  isUpTo040(device: string): boolean {
    return this.#isKnown(device) && !this.#of(device)?.abilities.includes(OLD_LOGS);
  }

  #isKnown(device: string): boolean {
    const isIntroduced = this.#host.idsOf(device).some((id) => this.#introduced.has(id));
    return isIntroduced || this.#of(device) !== undefined;
  }

  /** Whether the device's newest record names this program. */
  isNamedAs(device: string, program: Program): boolean {
    const { version, abilities = [] } = this.#named.of(device) ?? {};
    return version === program.version && abilities.join() === program.abilities.join();
  }

  /** Empty for a device of which nothing is known yet. */
  view(device: string): Pick<DeviceView, 'version' | 'lacks'> {
    if (!this.#isKnown(device)) return {};
    const version = this.#of(device)?.version;
    const lacks = ABILITIES.filter((ability) => !this.has(device, ability));
    return { ...(version !== undefined && { version }), ...(lacks.length > 0 && { lacks }) };
  }

  /** Renewed keys run the program of the former ones, until a record under the new id says otherwise. */
  #of(device: string): Program | undefined {
    if (this.#unnamed.has(device)) return undefined;
    const id = this.#host
      .idsOf(device)
      .find((it) => this.#named.of(it) || this.#introduced.has(it));
    return id === undefined ? undefined : this.#named.of(id);
  }
}

function programIn(record: HeldRecord): readonly [device: string, Program] | undefined {
  const body = record.header.kind === 'program' ? secondBodyOf(record) : undefined;
  return body?.kind === 'program' ? [toHex(record.header.device), body] : undefined;
}
