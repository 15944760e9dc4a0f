// [BKP-2] The objects of backups in an S3 bucket.

import {
  DeleteObjectCommand,
  GetBucketVersioningCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  NoSuchKey,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3';
import { ConcurrencyLimit } from '@rockpool/cluster';
import type { Bucket } from '../settings.ts';
import { OBJECT_BYTES_MAX } from './names.ts';
import type { Objects } from './objects.ts';

const REQUESTS_AT_ONCE_MAX = 32;
const TIMEOUT_MS = 20_000;

export function bucketObjects(
  { bucket: Bucket, prefix, ...access }: Bucket,
  namesPerPage = 1000,
): Objects {
  // With all of this given, the client asks no metadata service for credentials or a region.
  const client = new S3Client({
    ...access,
    defaultsMode: 'standard',
    forcePathStyle: true,
    // Several providers refuse the newer checksums. The names of items have their own.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
  });
  const requests = new ConcurrencyLimit(REQUESTS_AT_ONCE_MAX);
  const closed = new AbortController();
  // The time in the queue counts, so a bucket that hangs cannot make it grow.
  const ask = <T>(request: (how: { abortSignal: AbortSignal }) => Promise<T>) => {
    const abortSignal = AbortSignal.any([closed.signal, AbortSignal.timeout(TIMEOUT_MS)]);
    return requests.run(() => request({ abortSignal }));
  };
  const at = (name: string) => ({ Bucket, Key: prefix + name });
  const page = (below: string, MaxKeys: number, ContinuationToken?: string) => {
    const input = { Bucket, Prefix: prefix + below, MaxKeys, ContinuationToken };
    return ask((how) => client.send(new ListObjectsV2Command(input), how));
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
    async put(name, Body) {
      await ask((how) => client.send(new PutObjectCommand({ ...at(name), Body }), how));
    },
    async remove(name) {
      await ask((how) => client.send(new DeleteObjectCommand(at(name)), how));
    },
    freeBytes: () => page('', 1).then(() => Infinity),
    keepsVersions: () =>
      ask((how) => client.send(new GetBucketVersioningCommand({ Bucket }), how)).then(
        ({ Status }) => Status === 'Enabled',
        // Some providers lack this request, and the key need not be allowed to make it.
        () => false,
      ),
    close() {
      closed.abort();
      client.destroy();
    },
  };
}
