import { stat } from 'node:fs/promises';
import { basename } from 'node:path';
import type { FileSource } from '@rockpool/client-core';
import { stampOf } from '../src/platform/originals/original.ts';
import { sourceOfOriginal } from '../src/platform/originals/read-original.ts';

/** A file as `rockpool send` gives it to the engine, which reads it in place. `path` is absolute. */
export async function originalSource(path: string): Promise<FileSource> {
  const stats = await stat(path, { bigint: true });
  const original = { path: Buffer.from(path), size: Number(stats.size), stamp: stampOf(stats) };
  return { ...sourceOfOriginal(original, basename(path)), original };
}
