// [REC-17] Which version the devices of a pool run, and whether they join chats by themselves. Each names that in a record, so
// it is known while the device is away.

import { toHex, VERSION } from '@rockpool/protocol';
import type { Platform } from '../../base/ports.ts';
import type { HeldRecord } from '../../records/logs/device-log.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { NewestRecords, NewestRule } from '../../records/readers.ts';
import type { DeviceView } from '../../view/pool.ts';

interface Program {
  readonly version: string;
  readonly abilities: readonly string[];
}

/** The body of this device's record. */
export function ownProgram({ joinsOnRequest }: Pick<Platform, 'joinsOnRequest'>) {
  return { v: 1, version: VERSION, abilities: joinsOnRequest ? [] : ['chats'] } as const;
}

/** Devices are hex throughout. */
export interface ProgramsHost {
  newestRecords(rule: NewestRule<Program>): NewestRecords<Program>;
  /** The device's id, followed by the one that it had before its last renewal. */
  idsOf(device: string): readonly string[];
  changed(device: string): void;
}

export class Programs {
  readonly #host: ProgramsHost;
  readonly #named: NewestRecords<Program>;

  constructor(host: ProgramsHost) {
    this.#host = host;
    this.#named = host.newestRecords({ read: programIn, changed: (_, id) => host.changed(id) });
  }

  /** Whether the device's newest record names this program. */
  isNamedAs(device: string, program: Program): boolean {
    const { version, abilities = [] } = this.#named.of(device) ?? {};
    return version === program.version && abilities.join() === program.abilities.join();
  }

  /** Empty for a device that has named no program. Renewed keys run the program of the former ones until they name their own. */
  view(device: string): Pick<DeviceView, 'version' | 'lacks'> {
    const [program] = this.#host.idsOf(device).flatMap((id) => this.#named.of(id) ?? []);
    if (program === undefined) return {};
    const { version, abilities } = program;
    return abilities.includes('chats') ? { version } : { version, lacks: ['chats'] };
  }
}

function programIn(record: HeldRecord): readonly [device: string, Program] | undefined {
  const body = record.header.kind === 'program' ? secondBodyOf(record) : undefined;
  return body?.kind === 'program' ? [toHex(record.header.device), body] : undefined;
}
