// Serves the files that a window has opened over HTTP, so that players can seek and downloads need not fit into memory.
// Each file's name in the URL is a secret, which is valid until the window's connection ends.

import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import type { FileSource } from '@rockpool/client-core';
import type { Caller } from '../../agent/control-server.ts';
import { hashOf, newSecret, putAsMostRecent } from './admissions.ts';

/** Each preview opens a file. Beyond this number, the least recently used file is closed. */
const FILES_MAX = 1024;
/** Slices are small, because while a file is incomplete a player gets nothing until a whole slice has arrived. */
const SLICE_BYTES = 512 * 1024;
const RANGE = /^bytes=(\d{1,16})-(\d{0,16})$/;
/** The sender chooses the media type, so only types that no browser renders as a document are passed on. */
const PLAYED_TYPE = /^(audio|video)\/[a-z0-9.-]{1,64}$/;

export class OpenedFiles {
  readonly #files = new Map<string, FileSource>();

  /** Registers the file, and returns its secret name. */
  add(file: FileSource): string {
    const name = newSecret();
    const oldest = putAsMostRecent(this.#files, hashOf(name), file, FILES_MAX);
    if (oldest !== undefined) this.#files.delete(oldest);
    return name;
  }

  find(name: string): FileSource | undefined {
    const hash = hashOf(name);
    const file = this.#files.get(hash);
    if (file !== undefined) putAsMostRecent(this.#files, hash, file, FILES_MAX);
    return file;
  }
}

const byWindow = new WeakMap<Caller, OpenedFiles>();

export function openedFilesOf(window: Caller): OpenedFiles {
  const files = byWindow.get(window) ?? new OpenedFiles();
  byWindow.set(window, files);
  return files;
}

export async function sendFile(
  file: FileSource,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const { size, mediaType } = file;
  // A server may ignore other forms of ranges (RFC 9110, 14.2).
  const [, first, last] = RANGE.exec(request.headers.range ?? '') ?? [];
  const start = Number(first ?? 0);
  const end = last ? Math.min(Number(last) + 1, size) : size;
  if (first !== undefined && start >= end) {
    return void response.writeHead(416, { 'content-range': `bytes */${size}` }).end();
  }
  response.writeHead(first === undefined ? 200 : 206, {
    'content-type': PLAYED_TYPE.test(mediaType) ? mediaType : 'application/octet-stream',
    'content-disposition': 'attachment',
    'content-security-policy': "default-src 'none'; sandbox",
    'content-length': end - start,
    'accept-ranges': 'bytes',
    ...(first !== undefined && { 'content-range': `bytes ${start}-${end - 1}/${size}` }),
  });
  await pipeline(slicesOf(file, start, end), response);
}

async function* slicesOf({ read }: FileSource, start: number, end: number) {
  for (let offset = start; offset < end; offset += SLICE_BYTES) {
    const length = Math.min(SLICE_BYTES, end - offset);
    const slice = await read(offset, length);
    if (slice.length !== length) throw new Error('the file ended before its size');
    yield slice;
  }
}
