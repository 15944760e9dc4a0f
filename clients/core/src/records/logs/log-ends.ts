// Determines where logs end. A device that gets new keys closes the logs of its old keys. A removal ends logs in the
// pool's chain, at the lengths that the remover stored. A ruling then decides about the records that other devices
// stored beyond those lengths.

import { type Bytes, type DeviceLogEnd, NO_RECORD, toHex } from '@rockpool/protocol';
import { deviceOf, logIdOf, logKeyOf, type StoredRecord } from './device-log.ts';
import { secondBodyOf } from './second-body.ts';

/** The part of a log that counts: its length, and the id of its last record. */
export interface End {
  readonly count: number;
  readonly id: Bytes;
  /**
   * [POOL-15] Set if a statement of release 0.2.0 leaves open which of several ends is this log's. `count` is then the
   * longest candidate, and the log ends at the first record that has one of these ids.
   */
  readonly among?: readonly Bytes[];
}

/** The end of a log that its author's removal or `closed` record does not list: none of its records count. */
export const EMPTY_END: End = { count: 0, id: NO_RECORD };

/** Equal to EMPTY_END in value, but permanent: `OwnLog` tells them apart by identity, and begins a new log. */
const PERMANENT_EMPTY_END: End = { ...EMPTY_END };

/** Converts an end into the form in which statements and rulings name it. */
export function entryOf([logKey, { count, id }]: readonly [string, End]): DeviceLogEnd {
  return [...logIdOf(logKey), count, id];
}

/**
 * [POOL-20] Describes the newest chain entry in which an owner removed a log's author. `replaced` is the end that the
 * author had given the log before, and that the removal overrides.
 */
export interface Removal {
  readonly seq: number;
  readonly replaced: End;
}

export interface LogEndsDeps {
  userOf(device: Bytes): string | undefined;
  removalOf(logKey: string): Removal | undefined;
  /** Returns where the pool's chain ends a log, or EMPTY_END if it removes the author without listing this log. */
  chainEndOf(logKey: string): End | undefined;
  /** Returns true if the author of a ruling may decide about this log. */
  mayRule(ruling: Pick<StoredRecord, 'header' | 'logKey'>, logKey: string): boolean;
  /** Returns true if the chain had no space for the log's end, and names the ruling with this id instead. */
  chainLeavesTo(ruling: Bytes, logKey: string): boolean;
  /** Returns the id (hex) that a device had before it renewed its keys. */
  formerOf(device: string): string | undefined;
  /** Returns true if the keys of this device id (hex) were renewed twice, as after a restore from a backup. */
  isRenewedTwice(device: string): boolean;
}

/** A `closed` record, and the ends that it names. */
interface Closing {
  readonly record: Pick<StoredRecord, 'id' | 'header' | 'logKey'>;
  readonly ends: ReadonlyMap<string, End>;
}

interface Ruling extends End {
  readonly record: Pick<StoredRecord, 'id' | 'header' | 'logKey'>;
  readonly keeps: boolean;
}

function furthestKeptEnd(end: End, rulings: readonly Ruling[]): End {
  return rulings.reduce((a, b) => (b.keeps && b.count > a.count ? b : a), end);
}

export class LogEnds {
  readonly #deps: LogEndsDeps;
  /** The map's keys are the ids (hex) of the devices that have closed their logs. */
  readonly #closed = new Map<string, Closing>();
  /**
   * The records that a device wrote again in another log after renewing its keys, as `FORMER_DEVICE/RECORD_ID`. A
   * `closed` record among them no longer ends its logs, because the device's store had been rolled back.
   */
  readonly #movedAfterRenewal = new Set<string>();
  /**
   * The rulings, by the log that they are about, and then by the log that contains them and by whether they keep or
   * disown. Each inner key has only the ruling that covers the most records.
   */
  readonly #rulings = new Map<string, Map<string, Ruling>>();

  constructor(deps: LogEndsDeps) {
    this.#deps = deps;
  }

  /**
   * Accepts a record of any kind. Returns true if the record is a new `closed` or `ruling` record, or cancels a
   * `closed` record.
   */
  add(record: StoredRecord): boolean {
    const { id, header, logKey } = record;
    const isAboutEnds = ['closed', 'ruling', 'moved'].includes(header.kind);
    const body = isAboutEnds ? secondBodyOf(record) : undefined;
    if (body?.kind === 'moved') return this.#addMoved(deviceOf(logKey), body.from);
    if (body?.kind === 'ruling') {
      const added = body.logs.filter(([device, incarnation, count, last]) => {
        const ruling = { record: { id, header, logKey }, keeps: body.keeps === 1, count, id: last };
        return this.#addRuling(logKeyOf(device, incarnation), ruling);
      });
      return added.length > 0;
    }
    if (body?.kind !== 'closed' || this.#closed.has(deviceOf(logKey))) return false;
    const ends = body.logs.map(([incarnation, count, last]): [string, End] => {
      return [logKeyOf(header.device, incarnation), { count, id: last }];
    });
    this.#closed.set(deviceOf(logKey), {
      record: { id, header, logKey },
      ends: new Map([...ends, [logKey, { count: header.seq + 1, id }]]),
    });
    return true;
  }

  #addMoved(device: string, ids: readonly Bytes[]): boolean {
    const former = this.#deps.formerOf(device);
    if (former === undefined) return false;
    const before = this.closingOf(former);
    for (const id of ids) this.#movedAfterRenewal.add(`${former}/${toHex(id)}`);
    return this.closingOf(former) !== before;
  }

  /**
   * [REC-10] Returns how a device (hex id) has closed its logs, or undefined if it has not closed them or its store
   * turned out to be rolled back.
   */
  closingOf(device: string): Closing | undefined {
    const closing = this.#closed.get(device);
    if (closing === undefined || this.#deps.isRenewedTwice(device)) return undefined;
    return this.#movedAfterRenewal.has(`${device}/${toHex(closing.record.id)}`)
      ? undefined
      : closing;
  }

  /** Returns true if a log was closed, but may grow again. */
  isReopened(logKey: string): boolean {
    return this.#closed.has(deviceOf(logKey)) && this.closingOf(deviceOf(logKey)) === undefined;
  }

  #addRuling(logKey: string, ruling: Ruling): boolean {
    const rulings = this.#rulings.get(logKey) ?? new Map<string, Ruling>();
    const name = `${ruling.record.logKey}/${ruling.keeps}`;
    const { count = -1, record } = rulings.get(name) ?? {};
    // A later ruling with the same end replaces the earlier one. A member whose attempt to leave failed writes the
    // rulings again, and the chain then names only the later ones.
    const isRepeated =
      ruling.count === count && ruling.record.header.seq > (record?.header.seq ?? 0);
    if (ruling.count <= count && !isRepeated) return false;
    this.#rulings.set(logKey, rulings.set(name, ruling));
    return true;
  }

  /** Returns how far a log counts for everybody, or undefined while the log may grow. */
  endOf(logKey: string): End | undefined {
    return this.removalEndOf(logKey) ?? this.#closedEndOf(logKey);
  }

  /**
   * [REC-16] Returns the chain's end for the log, or the furthest end that a ruling keeps. Returns undefined unless the
   * log's author was removed.
   */
  removalEndOf(logKey: string): End | undefined {
    // If the removal did not list this log, the chain stops ending the log once its author rejoins. A disowned log must
    // stay ended even then, because its records are a thief's.
    const inChain =
      this.#deps.chainEndOf(logKey) ?? (this.isDisowned(logKey) ? PERMANENT_EMPTY_END : undefined);
    return inChain && furthestKeptEnd(inChain, this.#rulingsOn(logKey));
  }

  /** Returns true if a ruling has disowned the log, declaring all records beyond its end to be a thief's. */
  isDisowned(logKey: string): boolean {
    return this.#rulingsOn(logKey).some(({ keeps }) => !keeps);
  }

  /** For a record that is not known to lie before its log's end: returns true if a ruling declares it a thief's. */
  disowns({ logKey, header }: Pick<StoredRecord, 'logKey' | 'header'>): boolean {
    return this.isDisowned(logKey) || header.seq >= (this.shownEndOf(logKey)?.count ?? Infinity);
  }

  /**
   * Returns the end beyond which this device hides records, or undefined unless a ruling has disowned the log. In other
   * logs, the records beyond the end are shown as unconfirmed.
   */
  shownEndOf(logKey: string): End | undefined {
    return this.isDisowned(logKey) ? this.removalEndOf(logKey) : this.#disownedEndOf(logKey);
  }

  /** [POOL-20] Returns the end that a disowned log had before its author's removal. The records beyond that end stay disowned. */
  #disownedEndOf(logKey: string): End | undefined {
    const rulings = this.#validRulingsOn(logKey);
    const removal = rulings.some(({ keeps }) => !keeps) && this.#deps.removalOf(logKey);
    return removal ? furthestKeptEnd(removal.replaced, rulings) : undefined;
  }

  /** Returns the logs that some ruling is about, whether or not they are stored here. */
  ruledLogs(): Iterable<string> {
    return this.#rulings.keys();
  }

  #validRulingsOn(logKey: string): readonly Ruling[] {
    const deps = this.#deps;
    return [...(this.#rulings.get(logKey)?.values() ?? [])].filter(
      ({ record, keeps }) =>
        deps.mayRule(record, logKey) || (keeps && deps.chainLeavesTo(record.id, logKey)),
    );
  }

  /**
   * [POOL-20] Returns the rulings that count for a log. Once a member is removed, their earlier rulings that kept their
   * own records are ignored. If that shortens the log, earlier disowning rulings are ignored too, because they would
   * apply from the new end on, and so delete records that are not a thief's.
   */
  #rulingsOn(logKey: string): readonly Ruling[] {
    const { userOf, chainEndOf, removalOf } = this.#deps;
    const rulings = this.#validRulingsOn(logKey);
    const removal = rulings.length > 0 && removalOf(logKey);
    if (!removal) return rulings;
    const isEarlier = ({ record }: Ruling) => record.header.poolSeq < removal.seq;
    const isOwn = ({ record }: Ruling) =>
      userOf(record.header.device) === userOf(logIdOf(logKey)[0]);
    const remaining = rulings.filter((it) => !(it.keeps && isEarlier(it) && isOwn(it)));
    const { count } = furthestKeptEnd(chainEndOf(logKey) ?? EMPTY_END, remaining);
    const isShorter = count < furthestKeptEnd(removal.replaced, rulings).count;
    return isShorter ? remaining.filter((it) => it.keeps || !isEarlier(it)) : remaining;
  }

  /** If a device's `closed` record does not list one of its logs, none of that log's records count. */
  #closedEndOf(logKey: string): End | undefined {
    const closing = this.closingOf(deviceOf(logKey));
    return closing && (closing.ends.get(logKey) ?? EMPTY_END);
  }
}
