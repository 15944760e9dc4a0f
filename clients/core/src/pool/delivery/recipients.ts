// Lists the recipients of a pool's messages: the members or, in a user's own pool, the devices. All devices give a
// recipient the same number, which is the seq of the chain entry that added the recipient.

import { DELIVERY_RECIPIENTS_MAX, type Ref, toHex } from '@rockpool/protocol';
import { reuseIfEqual } from '../../base/reuse-if-equal.ts';
import { countBefore } from '../../base/sorted-index.ts';
import { accountHistory } from '../../identity/chains/account-history.ts';
import type { Chains } from '../../identity/chains/chains.ts';
import { deviceOf } from '../../records/logs/device-log.ts';
import { positionOfEntry } from '../../records/logs/entry-id.ts';
import type { Entry } from '../../view/entries.ts';
import type { Delivery, MemberView } from '../../view/pool.ts';
import { DELIVERY_ENTRIES_MAX } from '../limits.ts';
import type { Members } from '../members/members.ts';
import { isTextOrFile } from '../relations/aggregate-entry.ts';
import type { Deliveries } from './deliveries.ts';

export class Recipients {
  readonly #chains: Pick<Chains, 'user'>;
  readonly #members: Members;
  #numbers: { readonly seq: number; readonly all: ReadonlySet<number> } | undefined;
  #own: { entries: readonly Entry[]; byLog: ReturnType<typeof ownMessages> } | undefined;
  #last:
    | { members: readonly MemberView[]; basis: string; delivery: readonly Delivery[] }
    | undefined;

  constructor(chains: Pick<Chains, 'user'>, members: Members) {
    this.#chains = chains;
    this.#members = members;
  }

  /** Returns the numbers of all recipients, or an empty set if there are more than DELIVERY_RECIPIENTS_MAX. */
  all(): ReadonlySet<number> {
    const { seq, ref, members } = this.#members.state;
    if (this.#numbers?.seq !== seq) {
      const numbers = this.#members.isOwn
        ? [...new Set(this.#deviceNumbers(ref)?.values())].slice(-DELIVERY_RECIPIENTS_MAX)
        : members.map(({ joinedSeq }) => joinedSeq);
      this.#numbers = {
        seq,
        all: new Set(numbers.length > DELIVERY_RECIPIENTS_MAX ? [] : numbers),
      };
    }
    return this.#numbers.all;
  }

  /** Returns the number of the recipient for whom a device (hex id) fetches messages. */
  ofDevice(device: string): number | undefined {
    const user = this.#members.device(device)?.user;
    if (user === undefined) return undefined;
    return this.#members.isOwn
      ? this.#deviceNumbers(user)?.get(device)
      : this.ofUser(toHex(user[1]));
  }

  /**
   * Returns, for each other recipient, how many of this user's newest texts and files are still undelivered. The list
   * is empty if there are no such recipients or own messages. The same array is returned until the result changes.
   */
  delivery(
    entries: readonly Entry[],
    members: readonly MemberView[],
    own: MemberView | undefined,
    deliveries: Pick<Deliveries, 'lengthAt' | 'knows' | 'changesOf'>,
    hiding: { readonly rule: string; beforeMs(user: string): number | undefined },
  ): readonly Delivery[] {
    if (this.all().size === 0) return [];
    const self = own?.devices.find(({ isThis }) => isThis)?.deviceId;
    if (this.#own?.entries !== entries) this.#own = { entries, byLog: ownMessages(entries) };
    // A log that this device did not write, such as an imported one, is included only if peers have reported on it.
    const written = [...this.#own.byLog].filter(
      ([logKey]) => this.#members.newestId(deviceOf(logKey)) === self || deliveries.knows(logKey),
    );
    if (written.length === 0) return [];
    // The result is cached, because otherwise every message from another member would make every device iterate over
    // all members.
    const logs = written.map(([logKey, seqs]) => [logKey, deliveries.changesOf(logKey), seqs]);
    const basis = `${this.#members.state.seq} ${hiding.rule} ${logs.join(' ')}`;
    if (this.#last?.members === members && this.#last.basis === basis) return this.#last.delivery;
    const delivery = this.#others(members).flatMap(({ number, ...recipient }) => {
      if (number === undefined) return [];
      let waiting = 0;
      const lengths: Record<string, number> = {};
      for (const [logKey, descending] of written) {
        const length = deliveries.lengthAt(number, logKey);
        lengths[logKey] = length;
        waiting += countBefore(descending, (seq) => seq >= length);
      }
      const hiddenBeforeMs = hiding.beforeMs(recipient.id);
      return [{ ...recipient, waiting, lengths, ...(hiddenBeforeMs && { hiddenBeforeMs }) }];
    });
    this.#last = { members, basis, delivery: reuseIfEqual(this.#last?.delivery, delivery) };
    return this.#last.delivery;
  }

  #others(members: readonly MemberView[]) {
    if (!this.#members.isOwn) {
      const others = members.filter(({ isMe, isDeleted }) => !isMe && !isDeleted);
      return others.map(({ userId: id, name }) => ({ id, name, number: this.ofUser(id) }));
    }
    const others = members.flatMap(({ devices }) => devices).filter(({ isThis }) => !isThis);
    return others.map(({ deviceId: id, name = 'another device' }) => {
      return { id, name, number: this.ofDevice(id) };
    });
  }

  ofUser(user: string): number | undefined {
    return this.#members.all().get(user)?.entry.joinedSeq;
  }

  #deviceNumbers(user: Ref): ReadonlyMap<string, number> | undefined {
    const chain = this.#chains.user(user);
    return chain && accountHistory(chain).arrivedSeq;
  }
}

/** Returns, for each log, the seqs of this user's texts and files among the newest entries, in descending order. */
function ownMessages(entries: readonly Entry[]): ReadonlyMap<string, readonly number[]> {
  const byLog = new Map<string, number[]>();
  for (const entry of entries.slice(-DELIVERY_ENTRIES_MAX).reverse()) {
    // Whispers are skipped, because a whisper has only one recipient and its own entry shows the delivery.
    if (!entry.mine || !isTextOrFile(entry) || entry.whisperTo !== undefined) continue;
    const [logKey, seq] = positionOfEntry(entry.id);
    const seqs = byLog.get(logKey) ?? [];
    seqs.push(seq);
    byLog.set(logKey, seqs);
  }
  return byLog;
}
