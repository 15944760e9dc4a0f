// The field that previews the avatar of a person or pool, and chooses or removes its picture.

import { useRef, useState } from 'react';
import { Avatar } from '../../ui/avatar.tsx';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { type Refusal, refusalInWords, type SmallPicture, smallPicture } from './small-picture.ts';
import { t } from './texts.ts';
import './profile-dialog.css';

export function PictureField(props: {
  readonly name: string;
  readonly hue: number;
  readonly picture: string | undefined;
  /** The picture to show while there is no `picture`. */
  readonly usualPicture?: string | undefined;
  readonly square?: boolean;
  readonly onChange: (picture: SmallPicture | 'removed') => void;
}) {
  const picker = useRef<HTMLInputElement>(null);
  const [refusal, setRefusal] = useState<Refusal>();
  const choose = async (file: File) => {
    const picture = await smallPicture(file);
    setRefusal(typeof picture === 'string' ? picture : undefined);
    if (typeof picture !== 'string') props.onChange(picture);
  };
  return (
    <>
      <div className="profile-preview">
        <Avatar
          name={props.name}
          hue={props.hue}
          picture={props.picture ?? props.usualPicture}
          square={props.square === true}
        />
        <div className="profile-picture-actions">
          <Button onClick={() => picker.current?.click()}>{t('choosePicture')}</Button>
          <Button
            variant="quiet"
            aria-label={t('removePicture')}
            disabled={props.picture === undefined}
            onClick={() => props.onChange('removed')}
          >
            {t('remove')}
          </Button>
        </div>
      </div>
      {refusal !== undefined && <Failure error={refusalInWords(refusal)} />}
      <input
        ref={picker}
        type="file"
        accept="image/*"
        hidden
        onChange={({ target }) => {
          const [file] = target.files ?? [];
          target.value = '';
          if (file !== undefined) void choose(file);
        }}
      />
    </>
  );
}
