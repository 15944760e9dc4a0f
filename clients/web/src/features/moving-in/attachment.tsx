// Shows the attachments of an imported chat. The import sent them to the pool as folders, of which only the blocks that
// are needed are downloaded.

import type { ActionResult, FileEntry, FileSource, Id } from '@rockpool/client-core';
import { Download, Play } from 'lucide-react';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { isAgentWindow } from '../../platform/adapters/agent-window.ts';
import { logged } from '../../platform/log.ts';
import { useServices, useView } from '../../platform/services.ts';
import { shownType } from '../../shell/pictures/preview-kind.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { pageError } from '../../ui/own-error.ts';
import { useShownImage } from '../../ui/shown-images.ts';
import { useAction } from '../../ui/use-action.ts';
import { listReceivedFolder, type ReceivedMember } from '../files/folders/received-folder.ts';
import { saveFileOfFolder } from '../files/folders/save-folder.ts';
import { canStream } from '../files/preview/media-url.ts';
import { Content } from '../files/preview/viewer-dialog.tsx';
import { t } from './texts.ts';

/** A picture larger than this is not shown, and can only be saved. */
const PHOTO_BYTES_MAX = 10_000_000;

export interface Folders {
  readonly poolId: Id;
  /** An element is undefined if its folder was deleted, or has not arrived. */
  readonly entries: readonly (FileEntry | undefined)[];
  member(folder: Id, name: string): Promise<ActionResult<ReceivedMember>>;
}

export function useFolders(poolId: Id, history: FileEntry, ids: readonly Id[]): Folders {
  const { rockpool } = useServices();
  const files = useView().pools.find(({ id }) => id === poolId)?.files ?? [];
  const [member] = useState((): Folders['member'] => {
    const listings = new Map<Id, ReturnType<typeof listReceivedFolder>>();
    return async (folder, name) => {
      const listing = listings.get(folder) ?? listReceivedFolder(rockpool, poolId, folder);
      listings.set(folder, listing);
      const listed = await listing;
      if (!listed.ok) listings.delete(folder);
      if (!listed.ok) return listed;
      const value = listed.value.find(({ shownPath }) => shownPath === name);
      return value ? { ok: true, value } : { ok: false, error: pageError(t, 'unreadable') };
    };
  });
  // [FILE-24] Only folders sent by the member who imported the chat count. Otherwise an imported chat could show
  // another member's files as its own, or have those files deleted with it.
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
  const [playing, setPlaying] = useState<FileSource>();
  if (entry === undefined) return <p className="soft small">{t('gone', { name })}</p>;
  const type = shownType({ name, mediaType: '' }) ?? '';
  const save = async () => {
    const found = await folders.member(entry.id, name);
    if (!found.ok) return found;
    return saveFileOfFolder(services, { poolId: folders.poolId, entry, members: [] }, found.value);
  };
  const play = async () => {
    const found = await folders.member(entry.id, name);
    if (found.ok)
      setPlaying({ name, mediaType: type, size: found.value.size, read: found.value.read });
    return found;
  };
  // Playing needs the service worker, because only the worker can stream one file of a folder to a player.
  const playLabel = canStream() && !isAgentWindow ? playInWords(name, type) : undefined;
  const saving = (
    <>
      <Button
        icon={<Download aria-hidden="true" />}
        aria-label={t('save', { name })}
        busy={busy}
        onClick={() => run(save)}
      >
        {playLabel === undefined ? <bdi>{name}</bdi> : undefined}
      </Button>
      {error !== undefined && <Failure error={error} />}
    </>
  );
  if (type.startsWith('image/'))
    return <Photo {...{ name, type, saving }} folder={entry.id} member={folders.member} />;
  return (
    <div className="imported-file">
      {playing && <Content file={playing} />}
      {!playing && playLabel !== undefined && (
        <Button icon={<Play aria-hidden="true" />} busy={busy} onClick={() => run(play)}>
          <bdi>{playLabel}</bdi>
        </Button>
      )}
      {saving}
    </div>
  );
}

/**
 * Returns the label of the play button, or undefined if the file is neither video nor audio. WhatsApp records voice
 * messages as Opus.
 */
function playInWords(name: string, type: string): string | undefined {
  if (type.startsWith('video/')) return t('playVideo');
  if (name.endsWith('.opus')) return t('playVoice');
  return type.startsWith('audio/') ? t('play', { name }) : undefined;
}

/**
 * The photo is read once it scrolls into view. Its frame has a fixed height, so that the list does not move when the
 * photo arrives.
 */
function Photo(
  props: Pick<Folders, 'member'> &
    Readonly<Record<'name' | 'type' | 'folder', string> & { saving: ReactNode }>,
) {
  const { name, type, folder, member, saving } = props;
  const [isEnlarged, setEnlarged] = useState(false);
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
      {url !== undefined && (
        <button type="button" className="imported-tile" onClick={() => setEnlarged(true)}>
          <img src={url} alt={name} />
        </button>
      )}
      {(content === 'notShown' || fault) && (
        <>
          <p className="soft small">{t('notShown')}</p>
          {saving}
        </>
      )}
      {isEnlarged && (
        <Dialog title={name} onClose={() => setEnlarged(false)}>
          <img className="imported-enlarged" src={url} alt="" />
          {saving}
        </Dialog>
      )}
    </div>
  );
}
