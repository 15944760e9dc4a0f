// Shows the files and folders that are attached to the next message, with the options for sending them.

import { Ellipsis, File as FileIcon, Folder, X } from 'lucide-react';
import { fileKey } from '../../platform/adapters/file-source.ts';
import { Button, IconButton } from '../../ui/button.tsx';
import { ChoiceMenu } from '../../ui/choice-menu.tsx';
import { useObservable } from '../../ui/observable.ts';
import { useShownImage } from '../../ui/shown-images.ts';
import { bytesInWords } from '../../ui/words.ts';
import { thenFocusConversation } from '../focus.ts';
import { LocationChoice } from '../location/location-notices.tsx';
import { described, isPhoto, previewKind } from '../pictures/preview-kind.ts';
import type { ChosenFolder } from './chosen-folder.ts';
import type { Draft } from './draft.ts';
import { isShrinkableVideo, thumbnailOf } from './offer-attachment.ts';
import { choosePhotoSize, keepsSize, usePhotoSize } from './photo-size.ts';
import { t } from './texts.ts';
import { useFolderWords } from './use-folder.ts';
import './attachments.css';

const GROUPED_FILES_MIN = 3;

export function Attachments({
  draft,
}: {
  readonly draft: Pick<Draft, 'files' | 'folders' | 'detach' | 'group' | 'ungroup'>;
}) {
  const { files, folders } = draft;
  const loose = folders.find((folder) => folder.loose);
  return (
    <>
      <ul className="attachments" aria-label={t('attached')}>
        {folders.map((folder) => (
          <AttachedFolder key={folder.key} folder={folder} onRemove={() => draft.detach(folder)} />
        ))}
        {files.map((file) => (
          <li key={fileKey(file)} className="attachment" data-kind={previewKind(described(file))}>
            <Preview file={file} />
            <div className="attachment-words">
              <p className="attachment-name" dir="auto">
                {file.name}
              </p>
              <p className="soft small">{bytesInWords(file.size)}</p>
              <LocationChoice file={file} />
            </div>
            <IconButton
              label={t('removeNamed', { name: file.name })}
              icon={<X />}
              onClick={thenFocusConversation(() => draft.detach(file))}
            />
          </li>
        ))}
      </ul>
      <div className="attachments-choices">
        {files.some(
          (file) => (isPhoto(file) && !keepsSize.has(file)) || isShrinkableVideo(file),
        ) && <PhotoSize />}
        {loose && (
          <Button variant="quiet" onClick={() => draft.ungroup(loose)}>
            {t('oneByOne')}
          </Button>
        )}
        {!loose && files.length >= GROUPED_FILES_MIN && (
          <ChoiceMenu
            label={t('moreWays')}
            Icon={Ellipsis}
            choices={[{ text: t('asFolder'), Icon: Folder, choose: () => draft.group() }]}
          />
        )}
      </div>
    </>
  );
}

function PhotoSize() {
  const chosen = usePhotoSize();
  return (
    <div role="radiogroup" className="photo-size" aria-label={t('size.label')}>
      {(['original', 'smaller'] as const).map((size) => (
        <label key={size}>
          <input
            type="radio"
            name="photo-size"
            checked={chosen === size}
            onChange={() => choosePhotoSize(size)}
          />
          {t(`size.${size}`)}
        </label>
      ))}
    </div>
  );
}

function AttachedFolder(props: { readonly folder: ChosenFolder; readonly onRemove: () => void }) {
  const { name } = props.folder;
  const words = useFolderWords(props.folder);
  return (
    <li className="attachment">
      <Folder aria-hidden="true" className="attachment-icon" />
      <div className="attachment-words">
        <p className="attachment-name" dir="auto">
          {name}
        </p>
        <p className="soft small">{words}</p>
      </div>
      <IconButton
        label={t('removeNamed', { name })}
        icon={<X />}
        onClick={thenFocusConversation(props.onRemove)}
      />
    </li>
  );
}

function Preview({ file }: { readonly file: File }) {
  const { url } = useShownImage(useObservable(thumbnailOf(file)));
  if (url === undefined) return <FileIcon aria-hidden="true" className="attachment-icon" />;
  return (
    <img className="attachment-icon" src={url} alt={file.name} loading="lazy" decoding="async" />
  );
}
