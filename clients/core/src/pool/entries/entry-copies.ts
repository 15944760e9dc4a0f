// Counts for each entry how many other devices store it, which the clients show as its delivery status.

import type { LogLength, Position } from '../../records/logs/device-log.ts';
import { entryId, positionOfEntry } from '../../records/logs/entry-id.ts';
import type { PoolLogs } from '../../records/logs/pool-logs.ts';
import type { Entry, Id } from '../../view/entries.ts';
import type { RecordHolders } from '../delivery/holders.ts';
import type { RecordAuthors } from '../members/record-authors.ts';
import { isTextOrFile } from '../relations/aggregate-entry.ts';
import type { EntryAggregations } from '../relations/entry-aggregations.ts';
import type { Keeping } from '../rules/keeping.ts';
import type { Rules, Written } from '../rules/rules.ts';
import type { PrivateMessages } from './private-messages.ts';

interface EntryCopiesDeps {
  readonly holders: RecordHolders;
  readonly authors: RecordAuthors;
  readonly rules: Rules;
  readonly keeping: Keeping;
  logs(): PoolLogs;
  aggregations(): EntryAggregations;
  privateMessages(): PrivateMessages | undefined;
  entryCount(): number;
  whisperIds(): readonly Id[];
  update(id: Id, change: (entry: Entry) => Entry): void;
  updateAll(change: <E extends Entry>(entry: E) => E): void;
  changed(): void;
}

export class EntryCopies {
  readonly #deps: EntryCopiesDeps;

  constructor(deps: EntryCopiesDeps) {
    this.#deps = deps;
  }

  /** Counts again after a device (hex id) has reported the lengths of its logs. */
  onLengths(device: string, lengths: readonly LogLength[]): void {
    // If more records have changed than there are entries, it is faster to recount all entries.
    let remainingSteps = this.#deps.entryCount();
    let isSecondStored = false;
    const [openingLog, openingSeq = -1] = this.#deps.rules.opened ?? [];
    this.#deps.holders.update(device, lengths, (logKey, from, to) => {
      const end = Math.min(to, this.#deps.logs().reachOf(logKey));
      remainingSteps -= Math.max(0, end - from);
      // The device has got the setting that reveals the hidden history, so all earlier messages need a recount.
      if (logKey === openingLog && from <= openingSeq && openingSeq < to) remainingSteps = -1;
      for (let seq = from; seq < end && remainingSteps >= 0; seq++) {
        this.#deps.update(entryId(logKey, seq), this.recount);
      }
      isSecondStored ||= this.#deps.logs().isSecond(logKey);
      this.#deps.changed();
    });
    if (remainingSteps < 0) this.recountAll();
    if (!isSecondStored) return;
    this.#deps.aggregations().outdateUnreached();
    this.#deps.privateMessages()?.onStored();
  }

  heardOf(device: string, ms: number): void {
    if (this.#deps.holders.heardOf(device, ms)) this.#deps.changed();
  }

  forget(device: string): void {
    this.#deps.holders.forget(device);
    this.#deps.aggregations().outdateAll();
    this.recountAll();
    this.#deps.changed();
  }

  /** Counts the copies of the entries again if a device has renewed its keys or is not in use any more. */
  devicesChanged(): void {
    this.#deps.aggregations().outdateUnreached();
    if (this.#deps.holders.devicesChanged()) this.recountAll();
    else this.recountPrivate();
  }

  recountAll(): void {
    this.#deps.updateAll(this.recount);
  }

  /** Counts the copies of whispers again. Must be called when the devices that have the whispers may have changed. */
  recountPrivate(): void {
    for (const id of this.#deps.whisperIds()) this.#deps.update(id, this.recount);
  }

  /** Returns the entry with the current number of its copies. */
  readonly recount = <E extends Entry>(entry: E): E => {
    if (entry.deviceId === '') return entry;
    const heldByOthers = this.#copiesOf(entry);
    return entry.heldByOthers === heldByOthers ? entry : { ...entry, heldByOthers };
  };

  #copiesOf(entry: Entry): number {
    const position = positionOfEntry(entry.id);
    const to = entry.mine && isTextOrFile(entry) ? entry.whisperTo?.userId : undefined;
    if (to !== undefined) return this.#deps.privateMessages()?.copiesOf(position, to) ?? 0;
    const written = this.#deps.aggregations().writtenOf(entry.id);
    // A copy counts only with the newest edit, because a device that lacks the edit shows a different text.
    const edit = this.#deps.aggregations().editOf(entry.id);
    const places = edit === undefined ? [position] : [position, edit];
    return Math.min(...places.map((place) => this.countWithBody(place, written)));
  }

  /** [CON-4] Counts the other devices that have the message. Newcomers who store only its header do not count. */
  countWithBody(position: Position, written: Written | undefined): number {
    const { rules, keeping, authors, holders } = this.#deps;
    const all = holders.count(...position);
    const mayHide = rules.hasHiddenHistory || authors.hasMemberWithoutHistory;
    if (written === undefined || !(mayHide || keeping.isPrivate(written))) return all;
    const { opened } = rules;
    // A device that has the setting which reveals the hidden history (`opened`) fetches the bodies that it lacked.
    const lacksBody = (device: string) =>
      opened && holders.has(device, ...opened)
        ? keeping.isHiddenFrom(device, written)
        : keeping.wasHiddenFrom(device, written);
    const hidden = holders.devicesWith(...position).filter(lacksBody);
    return Math.max(0, all - new Set(hidden.flatMap((it) => holders.counted(it) ?? [])).size);
  }
}
