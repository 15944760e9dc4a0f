// Creates this device's records. Each record refers to the previous record; the signatures are made in parallel.

import {
  type AnyHeader,
  type Bytes,
  encodeRecordHeader,
  type Head,
  joinRecord,
  type RecordKind,
  recordContent,
  recordHash,
  recordSignInput,
  SALT_BYTES,
} from '@rockpool/protocol';
import type { DeviceLog, StoredRecord } from './device-log.ts';
import type { PoolLogDeps } from './pool-log-deps.ts';

/** The kind and body of a new record. Only a record of a second log has `flags`. */
export type RecordContent = (
  | { readonly kind: RecordKind; readonly flags?: undefined }
  | { readonly kind: string; readonly flags: number }
) & { readonly body: Bytes };

type ComposingDeps = Pick<
  PoolLogDeps,
  'platform' | 'pool' | 'clock' | 'citedHead' | 'recordContext' | 'sign'
>;

/** Creates the next records of a log of this device. */
export function composeRecords(
  deps: ComposingDeps,
  log: DeviceLog,
  contents: readonly RecordContent[],
): Promise<readonly StoredRecord[]> {
  const { platform, pool, clock, sign } = deps;
  const [poolSeq, poolHead] = citedHead(deps, log);
  let previous = log.head;
  const records = contents.map(async ({ body, ...kind }, at) => {
    const salt = platform.random.bytes(SALT_BYTES);
    const header: AnyHeader = {
      pool,
      device: log.device,
      incarnation: log.incarnation,
      seq: log.length + at,
      previous,
      ...clock.tick(platform.clock.nowMs()),
      poolSeq,
      poolHead,
      content: recordContent(salt, body),
      ...kind,
    };
    const headerBytes = encodeRecordHeader(header);
    const id = recordHash(headerBytes);
    previous = id;
    const signature = await sign(recordSignInput(headerBytes));
    const wire = { record: joinRecord(headerBytes, signature), salt, body };
    return { id, header, wire, logKey: log.key };
  });
  return Promise.all(records);
}

/** A record must not cite an older chain entry than the previous record of its log does. */
function citedHead(deps: ComposingDeps, log: DeviceLog): Head {
  const cited = deps.citedHead();
  const before = cited[0] < log.poolSeq && deps.recordContext().headAt(log.poolSeq);
  return before ? [log.poolSeq, before] : cited;
}
