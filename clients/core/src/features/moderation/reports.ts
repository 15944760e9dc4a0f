// [REC-14] Reports to the pool's owners, with proof, when a device has signed conflicting or forged records. Also
// verifies the `report` records of other devices.

import { fromHex, toHex } from '@rockpool/protocol';
import type { Log } from '../../base/log.ts';
import { logOf } from '../../base/log.ts';
import type { PoolWithLogs, PoolWithMessages } from '../../pool/open-pool.ts';
import { deviceOf, type StoredRecord } from '../../records/logs/device-log.ts';
import type { RecordsResult } from '../../records/logs/pool-log-deps.ts';
import { type Claim, faultClaimedBy, type Proof } from '../../records/logs/proofs.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { REPORT_DELAY_MS, REPORTS_PER_DEVICE_MAX } from './limits.ts';

export class Reports {
  readonly #openPool: PoolWithMessages & PoolWithLogs;
  readonly #log: Log;
  readonly #proven: Claim[] = [];
  /** These accusations cannot be verified yet, because the accused device's key is not known. */
  #unchecked: readonly Claim[] = [];
  /** The map has the log positions of the reports that were read, keyed by reporting device and accused device. */
  readonly #readReportPositions = new Map<string, Set<string>>();
  /** The map has the violations that this device has found but not yet reported, keyed by claim id. */
  readonly #pendingReports = new Map<string, Claim>();

  constructor(openPool: PoolWithMessages & PoolWithLogs) {
    this.#openPool = openPool;
    this.#log = logOf(openPool.scope.platform, 'moderation');
  }

  get isPending(): boolean {
    return this.#pendingReports.size > 0;
  }

  /** Returns one proven claim for each fault of a device that may still write. */
  current(): readonly Claim[] {
    const counting = this.#proven.filter((claim) => this.#isStillRelevant(claim));
    return [...new Map(counting.map((claim) => [claim.id, claim])).values()];
  }

  /** Accepts a record of any kind, and ignores all but reports. */
  add(record: StoredRecord): void {
    const body = record.header.kind === 'report' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'report') return;
    const signer = toHex(body.signer);
    const key = `${deviceOf(record.logKey)}/${this.#openPool.members.device(signer) ? signer : ''}`;
    const place = `${record.logKey}/${record.header.seq}`;
    const read = this.#readReportPositions.get(key) ?? new Set();
    if (read.has(place) || read.size >= REPORTS_PER_DEVICE_MAX) return;
    this.#readReportPositions.set(key, read.add(place));
    const claim = faultClaimedBy(this.#openPool.ref[1], body);
    if (claim !== undefined) this.#check(claim);
  }

  onMembersChanged(): void {
    const claims = this.#unchecked;
    this.#unchecked = [];
    for (const claim of claims) this.#check(claim);
  }

  /** Searches for proofs among the refused records from `sender`, a device id in hex. */
  onRefused(sender: string, { conflicts, missigned }: RecordsResult): void {
    const signer = fromHex(sender) ?? new Uint8Array(0);
    const proofs = [
      ...conflicts,
      ...missigned.slice(0, 1).map((it) => ({ signer, records: [it] })),
    ];
    for (const proof of proofs)
      this.#log.spawn(this.#reportIfProven(proof), 'A proof was not checked.');
  }

  async #reportIfProven(proof: Proof): Promise<void> {
    const openPool = this.#openPool;
    const [{ platform }, device] = [openPool.scope, openPool.deviceId];
    const claim = faultClaimedBy(openPool.ref[1], proof);
    if (claim === undefined || claim.signer === device || this.#pendingReports.has(claim.id))
      return;
    if (!(await this.#isSigned(claim)) || this.#pendingReports.has(claim.id)) return;
    if (this.#isReported(claim) || this.#ownReportCount(claim.signer) >= REPORTS_PER_DEVICE_MAX)
      return;
    // The delay gives a device that was restored from a backup time to repair its log. It is partly random, so that of
    // several devices that found the same fault, usually only one writes a report.
    const [spread = 0] = platform.random.bytes(1);
    const delayMs = Math.round(REPORT_DELAY_MS * (1 + spread / 256));
    openPool.scope.after(delayMs, () => {
      this.#pendingReports.delete(claim.id);
      if (this.#isReported(claim) || !this.#isStillRelevant(claim)) return;
      this.#log.spawn(
        openPool.writeSecond('report', { v: 1, ...proof }),
        'A report was not written.',
      );
    });
    this.#pendingReports.set(claim.id, claim);
  }

  /** Counts the reports about `signer` (a device id in hex) that this device has written or is about to write. */
  #ownReportCount(signer: string): number {
    const written =
      this.#readReportPositions.get(`${this.#openPool.deviceId}/${signer}`)?.size ?? 0;
    return written + [...this.#pendingReports.values()].filter((it) => it.signer === signer).length;
  }

  /** A report of a repaired fault does not count, because it must not hide a later fault in the same log. */
  #isReported({ id }: Claim): boolean {
    return this.#proven.some((claim) => claim.id === id && this.#isStillRelevant(claim));
  }

  #check(claim: Claim): void {
    if (this.#openPool.members.device(claim.signer) === undefined) {
      this.#unchecked = [...this.#unchecked, claim];
      return;
    }
    void this.#isSigned(claim).then((isSigned) => {
      if (!isSigned) return;
      this.#proven.push(claim);
      this.#openPool.changed();
    });
  }

  async #isSigned(claim: Claim): Promise<boolean> {
    const point = this.#openPool.members.device(claim.signer)?.sign;
    return point !== undefined && claim.isSignedBy(this.#openPool.scope.platform.crypto, point);
  }

  /** A fault stops counting once the device may not write, or has moved one of the conflicting records (REC-11). */
  #isStillRelevant({ kind, signer, logKey, recordIds }: Claim): boolean {
    const { members, logs } = this.#openPool;
    const isRepaired = kind === 'twoRecords' && recordIds.some((id) => logs.isMoved(logKey, id));
    return members.mayWrite(signer) && !isRepaired;
  }
}
