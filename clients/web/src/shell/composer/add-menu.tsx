// Renders the "+" menu beside the message field, and the camera button.

import type { PoolView } from '@rockpool/client-core';
import { Camera, Ear, FolderPlus, Image, Paperclip, Plus } from 'lucide-react';
import { type ComponentProps, useRef, useState } from 'react';
import { chooseThroughAgent } from '../../platform/adapters/agent-files.ts';
import { canPickHandles, pickFiles } from '../../platform/adapters/file-handles.ts';
import { isPhone } from '../../platform/adapters/is-phone.ts';
import { useServices, useView } from '../../platform/services.ts';
import { IconButton } from '../../ui/button.tsx';
import { ChoiceMenu } from '../../ui/choice-menu.tsx';
import { isTouchScreen } from '../../ui/touch.ts';
import { hasAllFeatures, mayWrite } from '../rights.ts';
import { useSlots } from '../slots.ts';
import { mayWhisper, WhisperPopup } from './composer-notices.tsx';
import type { Draft } from './draft.ts';
import { keepsSize } from './photo-size.ts';
import { t } from './texts.ts';
import type { Transferred } from './transferred-files.ts';
import { useFolderPicker } from './use-folder.ts';

type OnChosen = (chosen: Transferred) => void;

export function AddMenu(props: {
  readonly pool: PoolView;
  readonly draft: Draft;
  /** The callback is undefined while nothing can be attached. */
  readonly onChosen: OnChosen | undefined;
}) {
  const { pool, draft, onChosen } = props;
  const { whisperTo } = draft;
  const view = useView();
  const { askAgent } = useServices();
  const { addChoices } = useSlots();
  const files = useRef<HTMLInputElement>(null);
  const photos = useRef<HTMLInputElement>(null);
  const [whisperBeside, setWhisperBeside] = useState<DOMRect>();
  const chooseFolder = useFolderPicker((folder) => onChosen?.({ files: [], folders: [folder] }));
  // The agent's dialog and `showOpenFilePicker` are preferred, because a large file chosen there need not be copied. If
  // `pick` returns undefined, a file input is used instead.
  const pick = async () => {
    if (isTouchScreen()) return undefined;
    if (askAgent === undefined) return canPickHandles() ? pickFiles() : undefined;
    return chooseThroughAgent(askAgent, t('attach'));
  };
  const onFiles: OnChosen = (chosen) => {
    for (const file of chosen.files) keepsSize.add(file);
    onChosen?.(chosen);
  };
  const chooseFiles = async () => {
    const picked = await pick();
    if (picked === undefined) files.current?.click();
    else onFiles({ files: picked, folders: [] });
  };
  const choices = [
    onChosen && { text: t('photos'), Icon: Image, choose: () => photos.current?.click() },
    onChosen && { text: t('attach'), Icon: Paperclip, choose: chooseFiles },
    onChosen && !isPhone() && { text: t('attachFolder'), Icon: FolderPlus, choose: chooseFolder },
    ...(hasAllFeatures(pool) ? addChoices : []).map((offer) => offer({ pool, whisperTo }, view)),
    mayWhisper(pool) &&
      (mayWrite(pool) || whisperTo !== undefined) && {
        text: t('whisper.choose'),
        Icon: Ear,
        isRare: true,
        choose: setWhisperBeside,
      },
  ];
  return (
    <>
      {onChosen && (
        <>
          <FileInput ref={files} multiple onChosen={onFiles} />
          <FileInput ref={photos} multiple accept="image/*,video/*" onChosen={onChosen} />
        </>
      )}
      <ChoiceMenu label={t('add')} Icon={Plus} choices={choices} disabled={!!draft.edit} />
      {whisperBeside && (
        <WhisperPopup
          {...{ pool, draft }}
          beside={whisperBeside}
          onClose={() => setWhisperBeside(undefined)}
        />
      )}
    </>
  );
}

export function CameraButton(props: {
  readonly hidden: boolean;
  readonly disabled: boolean;
  readonly onChosen: OnChosen;
}) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <span className="composer-camera" hidden={props.hidden}>
      <FileInput ref={input} accept="image/*" capture="environment" onChosen={props.onChosen} />
      <IconButton
        label={t('camera')}
        icon={<Camera />}
        disabled={props.disabled}
        onClick={() => input.current?.click()}
      />
    </span>
  );
}

function FileInput({
  onChosen,
  ...rest
}: ComponentProps<'input'> & { readonly onChosen: OnChosen }) {
  return (
    <input
      {...rest}
      type="file"
      hidden
      onChange={({ target }) => {
        onChosen({ files: [...(target.files ?? [])], folders: [] });
        target.value = '';
      }}
    />
  );
}
