// The attachments of an imported chat. They are read from its folders, of which only the needed blocks are downloaded.

import type { ActionResult, FileEntry, Id } from '@rockpool/client-core';
import { Download } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import { logged } from '../../platform/log.ts';
import { useServices, useView } from '../../platform/services.ts';
import { shownType } from '../../shell/pictures/preview-kind.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { ownError } from '../../ui/own-error.ts';
import { useShownImage } from '../../ui/shown-images.ts';
import { useAction } from '../../ui/use-action.ts';
import { openReceived, type ReceivedMember } from '../files/folders/received-folder.ts';
import { saveFileOfFolder } from '../files/folders/save-folder.ts';
import { t } from './texts.ts';

/** A larger picture is only saved. */
const PHOTO_BYTES_MAX = 10_000_000;

export interface Folders {
  readonly poolId: Id;
  /** Undefined for one that was deleted, or has not arrived. */
  readonly entries: readonly (FileEntry | undefined)[];
  member(folder: Id, name: string): Promise<ActionResult<ReceivedMember>>;
}

export function useFolders(poolId: Id, history: FileEntry, ids: readonly Id[]): Folders {
  const { rockpool } = useServices();
  const files = useView().pools.find(({ id }) => id === poolId)?.files ?? [];
  const [member] = useState((): Folders['member'] => {
    const listings = new Map<Id, ReturnType<typeof openReceived>>();
    return async (folder, name) => {
      const listing = listings.get(folder) ?? openReceived(rockpool, poolId, folder);
      listings.set(folder, listing);
      const listed = await listing;
      if (!listed.ok) listings.delete(folder);
      if (!listed.ok) return listed;
      const value = listed.value.find(({ shownPath }) => shownPath === name);
      return value ? { ok: true, value } : { ok: false, error: ownError(t, 'unreadable') };
    };
  });
  // [FILE-24] Otherwise a history could show another member's files as its own, or have them deleted with it.
  const own = files.filter((it) => it.folder && it.author.userId === history.author.userId);
  const byId = new Map(own.map((it) => [it.id, it]));
  return { poolId, entries: ids.map((id) => byId.get(id)), member };
}

export function Attachment(props: {
  readonly name: string;
  readonly folder: number;
  readonly folders: Folders;
}) {
  const services = useServices();
  const { name, folders } = props;
  const entry = folders.entries[props.folder];
  const { busy, error, run } = useAction();
  if (entry === undefined) return <p className="soft small">{t('gone', { name })}</p>;
  const save = async () => {
    const found = await folders.member(entry.id, name);
    if (!found.ok) return found;
    return saveFileOfFolder(services, { poolId: folders.poolId, entry, members: [] }, found.value);
  };
  const type = shownType({ name, mediaType: '' });
  return (
    <>
      {type?.startsWith('image/') && (
        <Photo {...{ name, type }} folder={entry.id} member={folders.member} />
      )}
      <Button icon={<Download aria-hidden="true" />} busy={busy} onClick={() => run(save)}>
        <bdi>{name}</bdi>
      </Button>
      {error !== undefined && <Failure error={error} />}
    </>
  );
}

/** Its height is fixed, so that the list does not move when it arrives. It is read once it is in view. */
function Photo(
  props: Pick<Folders, 'member'> & Readonly<Record<'name' | 'type' | 'folder', string>>,
) {
  const { name, type, folder, member } = props;
  const frame = useRef<HTMLDivElement>(null);
  const [content, setContent] = useState<Blob | 'notShown'>();
  useEffect(() => {
    const read = async () => {
      const found = await member(folder, name);
      if (!found.ok || found.value.size > PHOTO_BYTES_MAX) return undefined;
      return new Blob([(await found.value.read(0, found.value.size)).slice()], { type });
    };
    const observer = new IntersectionObserver(async (changes) => {
      if (!changes.some(({ isIntersecting }) => isIntersecting)) return;
      observer.disconnect();
      setContent((await read().catch(logged('An imported photo was not read.'))) ?? 'notShown');
    });
    if (frame.current !== null) observer.observe(frame.current);
    return () => observer.disconnect();
  }, [name, type, folder, member]);
  const { url, fault } = useShownImage(content instanceof Blob ? content : undefined);
  return (
    <div ref={frame} className="imported-photo">
      {url !== undefined && <img src={url} alt={name} />}
      {(content === 'notShown' || fault) && <p className="soft small">{t('notShown')}</p>}
    </div>
  );
}
