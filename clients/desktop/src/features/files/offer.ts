// Hands a file, a folder or a pipe to the agent. The agent reads files itself if it can; otherwise it asks for their slices.

import type { FileSource } from '@rockpool/client-core';
import { pathInWords } from '@rockpool/client-core/for-file-commands';
import type { AgentConnection } from '../../agent/control-client.ts';
import type { Addressing } from '../../agent/find-messages.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { failureOf } from '../../platform/failure.ts';
import { NAME_BYTES_PARAMETER } from '../../platform/name-bytes.ts';
import {
  encodeOriginal,
  IN_PLACE_BYTES_MIN,
  type Original,
} from '../../platform/originals/original.ts';
import { firstChange, sourceOfOriginal } from '../../platform/originals/read-original.ts';
import { withAttributes } from '../../platform/preserved-attributes.ts';
import {
  type FileToSend,
  type ItemToSend,
  openFileToSend,
  STANDARD_INPUT,
} from '../../platform/sending/file-to-send.ts';
import { mediaTypeOf } from '../../platform/sending/media-type.ts';
import { fileNameOf, reasonOf } from '../../platform/sending/named-files.ts';
import { openPipe, slicesOf } from '../../platform/sending/read-pipe.ts';
import type { Offered } from './file-types.ts';
import { FILES } from './requests.ts';

const NAME_OF_PIPES = 'data';
const NAMELESS_PIPE = /^(-|\/dev\/stdin|\/(dev|proc\/self)\/fd\/\d+)$/;

export interface OfferOptions {
  readonly to: Addressing;
  readonly again: boolean;
  /** If true, the agent keeps no copy of a large file, and reads the original whenever somebody downloads the file. */
  readonly isInPlace: boolean;
  /** If true, a single file is sent with its modification time and executable bit. */
  readonly isPreserved?: boolean | undefined;
  readonly name?: string | undefined;
  readonly input?: AsyncIterable<Uint8Array>;
  /** `size` is omitted for a pipe. */
  onRead?(progress: { name: string; bytes: number; size?: number }): void;
}

export interface OfferedItem extends Offered {
  readonly name: string;
  /** The original is set only if the agent reads the item in place. */
  readonly original?: Original;
  /** The open file, if the item is a single file that is read in place. The caller must close the file. */
  readonly file?: FileToSend;
}

type Content = Pick<FileSource, 'name' | 'size' | 'mediaType'> & Pick<FileToSend, 'read'>;

/** Rejects with SEND_UNREADABLE or SEND_CHANGED, or with a failure of the agent. */
export async function offerItem(
  agent: AgentConnection,
  item: ItemToSend,
  options: OfferOptions,
): Promise<OfferedItem> {
  if (item.isPipe) return offerPipe(agent, item, options);
  if (item.folder !== undefined) {
    const { original, name: ownName } = item.folder;
    const name = options.name ?? ownName;
    const offer = async () =>
      (await offerOriginal(agent, { name, original, mediaType: '' }, options)) ??
      (await offerSlices(agent, folderContent(original, name), options));
    return { ...(await withChangeDetails(original, offer)), name };
  }
  const file = await openFileToSend(item);
  try {
    const offered = await withChangeDetails(file.original, () => offerFile(agent, file, options));
    if (offered.original !== undefined) return { ...offered, file };
    await file.close();
    return offered;
  } catch (error) {
    await file.close();
    throw error;
  }
}

async function offerFile(agent: AgentConnection, file: FileToSend, options: OfferOptions) {
  const { original, size } = file;
  if (size < IN_PLACE_BYTES_MIN) return copyOpenFile(agent, file, options);
  try {
    const offered = await offerOriginal(agent, { ...labelOf(file, options), original }, options);
    if (offered !== undefined) return offered;
  } catch (error) {
    // A file that was only moved or deleted is still open in this process, so it can still be copied.
    if (failureOf(error)?.code !== 'SEND_CHANGED' || !(await file.isUnchanged())) throw error;
  }
  return copyOpenFile(agent, file, options);
}

/** Gives the agent a copy of the open file, even if the file has been moved or deleted. */
export function copyOpenFile(agent: AgentConnection, file: FileToSend, options: OfferOptions) {
  return offerSlices(agent, { ...file, ...labelOf(file, options) }, options);
}

function labelOf(file: FileToSend, { name = file.name, isPreserved }: OfferOptions) {
  const isDecoded = file.isNameDecoded && name === file.name;
  const mediaType = mediaTypeOf(name) + (isDecoded ? NAME_BYTES_PARAMETER : '');
  return { name, mediaType: isPreserved ? withAttributes(mediaType, file.attributes) : mediaType };
}

function folderContent(original: Original, name: string): Content {
  const source = sourceOfOriginal(original, name);
  return {
    ...source,
    async read(offset, length) {
      const bytes = await source.read(offset, length);
      return offset + length < source.size || (await source.isUnchanged?.()) ? bytes : undefined;
    },
  };
}

/** Asks the agent to read the original itself. Returns undefined if the agent cannot read the original. */
async function offerOriginal(
  agent: AgentConnection,
  { name, mediaType, original }: { name: string; mediaType: string; original: Original },
  { to, again, isInPlace, onRead }: OfferOptions,
): Promise<OfferedItem | undefined> {
  const record = encodeOriginal(original);
  const offered = await agent.request(
    FILES.offerOriginal,
    { ...to, name, mediaType, again, isInPlace, recordBytes: record.length },
    {
      read: async (offset, length) => record.subarray(offset, offset + length),
      onProgress: ({ bytes, size }) => onRead?.({ name, bytes, size }),
    },
  );
  if (offered === null) return undefined;
  return { ...offered, name, ...(offered.isInPlace && { original }) };
}

async function offerSlices(
  agent: AgentConnection,
  { name, size, mediaType, read }: Content,
  { to, again, onRead }: OfferOptions,
): Promise<OfferedItem> {
  const readSlice = (offset: number, length: number) => {
    onRead?.({ name, size, bytes: offset });
    return read(offset, length);
  };
  const offer = { ...to, name, size, mediaType, ...(again && { again }) };
  return { ...(await agent.request(FILES.offer, offer, { read: readSlice })), name, size };
}

async function offerPipe(agent: AgentConnection, item: ItemToSend, options: OfferOptions) {
  const { to, again, input, onRead } = options;
  const ownName = NAMELESS_PIPE.test(item.path) ? NAME_OF_PIPES : fileNameOf(item.location);
  const name = options.name ?? ownName;
  const pipe = item.path === STANDARD_INPUT ? undefined : openPipe(item.location);
  const chunks = pipe ?? input;
  if (chunks === undefined) throw new AgentError('SEND_UNREADABLE', 'There is no standard input.');
  const next = slicesOf(chunks);
  let unreadable: AgentError | undefined;
  const read = (offset: number, length: number) => {
    onRead?.({ name, bytes: offset });
    return next(length).catch((cause: unknown) => {
      unreadable = new AgentError('SEND_UNREADABLE', `${item.path} ${reasonOf(cause)}.`, { cause });
      return undefined;
    });
  };
  try {
    const offer = { ...to, name, mediaType: mediaTypeOf(name), again };
    return { ...(await agent.request(FILES.offerPipe, offer, { read })), name };
  } catch (error) {
    throw unreadable ?? error;
  } finally {
    pipe?.destroy();
  }
}

async function withChangeDetails<T>(original: Original, offer: () => Promise<T>): Promise<T> {
  try {
    return await offer();
  } catch (error) {
    if (failureOf(error)?.code !== 'SEND_CHANGED') throw error;
    throw new AgentError('SEND_CHANGED', await changeInWords(original), { cause: error });
  }
}

/** Returns a sentence that says which file of the original has changed, and how. */
export async function changeInWords(original: Original): Promise<string> {
  const { path, how } = (await firstChange(original)) ?? { ...original, how: 'cannot be read' };
  return `${pathInWords(path)} ${how}.`;
}
