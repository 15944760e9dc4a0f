// [BKP-2] Stores the objects of backups in an S3 bucket.

import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  ListObjectVersionsCommand,
  NoSuchKey,
  PutObjectCommand,
  S3Client,
  S3ServiceException,
} from '@aws-sdk/client-s3';
import { ConcurrencyLimit } from '@rockpool/cluster';
import type { Bucket } from '../settings.ts';
import { OBJECT_BYTES_MAX, PROBE } from './names.ts';
import type { Objects } from './objects.ts';

const REQUESTS_AT_ONCE_MAX = 32;
const TIMEOUT_MS = 20_000;
const PROBE_EVERY_MS = 3600_000;
/**
 * These HTTP statuses mean that the access key lacks the permission, the version is locked, or the provider does not
 * support the request.
 */
const REFUSAL_STATUSES = [400, 403, 405, 501];

export function bucketObjects(
  { bucket: Bucket, prefix, ...access }: Bucket,
  namesPerPage = 1000,
): Objects {
  // Credentials, region and defaults mode are all given, so that the client never contacts a metadata service.
  const client = new S3Client({
    ...access,
    defaultsMode: 'standard',
    forcePathStyle: true,
    // Several providers refuse the newer S3 checksums, and an item's name contains a checksum anyway.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
  });
  const requests = new ConcurrencyLimit(REQUESTS_AT_ONCE_MAX);
  const closed = new AbortController();
  // The timeout includes the time in the queue, so a bucket that hangs cannot make the queue grow without limit.
  const ask = <T>(request: (how: { abortSignal: AbortSignal }) => Promise<T>) => {
    const abortSignal = AbortSignal.any([closed.signal, AbortSignal.timeout(TIMEOUT_MS)]);
    return requests.run(() => request({ abortSignal }));
  };
  const at = (name: string) => ({ Bucket, Key: prefix + name });
  const page = (below: string, MaxKeys: number, ContinuationToken?: string) => {
    const input = { Bucket, Prefix: prefix + below, MaxKeys, ContinuationToken };
    return ask((how) => client.send(new ListObjectsV2Command(input), how));
  };
  const put = async (name: string, Body: Uint8Array) => {
    await ask((how) => client.send(new PutObjectCommand({ ...at(name), Body }), how));
  };
  const eraseVersions = async (name: string) => {
    const { Key } = at(name);
    const { Versions = [], DeleteMarkers = [] } = await ask((how) =>
      client.send(new ListObjectVersionsCommand({ Bucket, Prefix: Key }), how),
    );
    // The delete markers are removed last. Otherwise an old version would make the object visible again.
    for (const { VersionId } of [...Versions, ...DeleteMarkers].filter((it) => it.Key === Key))
      await ask((how) => client.send(new DeleteObjectCommand({ Bucket, Key, VersionId }), how));
  };
  let [keepsVersions, probeAtMs] = [false, 0];
  const remove = async (name: string) => {
    const { DeleteMarker, VersionId } = await ask((how) =>
      client.send(new DeleteObjectCommand(at(name)), how),
    );
    try {
      if (DeleteMarker) await eraseVersions(name);
      keepsVersions = false;
    } catch (error) {
      const status = error instanceof S3ServiceException && error.$metadata.httpStatusCode;
      if (!REFUSAL_STATUSES.includes(status || 0)) throw error;
      // While versioning is suspended, the delete marker has the id 'null' and replaces the object.
      keepsVersions = VersionId !== 'null';
    }
  };
  return {
    async *list(below) {
      let token: string | undefined;
      do {
        const { Contents = [], NextContinuationToken } = await page(below, namesPerPage, token);
        for (const { Key = '' } of Contents) yield Key.slice(prefix.length);
        token = NextContinuationToken;
      } while (token);
    },
    get: (name) =>
      ask(async (how) => {
        const { Body } = await client.send(new GetObjectCommand(at(name)), how);
        let data = Buffer.of();
        for await (const chunk of Body as AsyncIterable<Buffer>) {
          data = Buffer.concat([data, chunk]);
          if (data.length > OBJECT_BYTES_MAX) break;
        }
        return data;
      }).catch((error: unknown): undefined => {
        if (!(error instanceof NoSuchKey)) throw error;
      }),
    put,
    remove,
    freeBytes: () => page('', 1).then(() => Infinity),
    // Detects versioning by deleting a probe object, because the access key may lack the permission to ask about
    // versioning.
    async keepsVersions() {
      if (performance.now() < probeAtMs) return keepsVersions;
      probeAtMs = performance.now() + PROBE_EVERY_MS;
      await put(PROBE, Uint8Array.of(0));
      await remove(PROBE);
      return keepsVersions;
    },
    close() {
      closed.abort();
      client.destroy();
    },
  };
}
