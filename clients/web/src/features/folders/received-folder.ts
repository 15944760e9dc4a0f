// Opens the folder of a message, also before it is downloaded.

import {
  type ActionResult,
  type ArchivedMember,
  type FileSource,
  type Id,
  openFolder,
  pathInWords,
  type Rockpool,
  safePaths,
} from '@rockpool/client-core';
import { ownError } from '../../ui/own-error.ts';
import { t } from './texts.ts';

export interface ReceivedMember extends ArchivedMember {
  /** As the sender named it. */
  readonly shownPath: string;
  /** Under which it is saved, from the outermost folder inward. */
  readonly names: readonly string[];
  readonly isRenamed: boolean;
}

const UTF8 = new TextDecoder();

export async function openReceived(
  rockpool: Pick<Rockpool, 'openFile'>,
  poolId: Id,
  entryId: Id,
): Promise<ActionResult<readonly ReceivedMember[]>> {
  const open = () => rockpool.openFile(poolId, entryId, { isEarly: true });
  const first = await open();
  if (!first.ok) return first;
  let source = first.value;
  // An opened file ends with its engine, which may move to another tab.
  const read: FileSource['read'] = (offset, length) =>
    source.read(offset, length).catch(async (cause) => {
      const again = await open();
      if (!again.ok) throw cause;
      source = again.value;
      return source.read(offset, length);
    });
  const members = await openFolder({ size: source.size, read }).catch(() => undefined);
  if (members === undefined) return { ok: false, error: ownError(t, 'notListed') };
  if (!members.ok) return members;
  const paths = safePaths(members.value, 'portable');
  const value = members.value.map((member, at) => ({
    ...member,
    shownPath: pathInWords(member.path),
    names: paths[at]?.names.map((name) => UTF8.decode(name)) ?? [],
    isRenamed: paths[at]?.isRenamed === true,
  }));
  return { ok: true, value };
}
