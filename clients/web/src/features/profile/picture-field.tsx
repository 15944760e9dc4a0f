import { useRef, useState } from 'react';
import { Avatar } from '../../ui/avatar.tsx';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { PHOTO_REFUSED, type SmallPicture, smallPicture } from './small-picture.ts';
import { t } from './texts.ts';

/** Shows how the person will look, and chooses or removes their picture. */
export function PictureField(props: {
  readonly name: string;
  readonly hue: number;
  readonly picture: string | undefined;
  readonly onChange: (picture: SmallPicture | 'removed') => void;
}) {
  const picker = useRef<HTMLInputElement>(null);
  const [isRefused, setRefused] = useState(false);
  const choose = async (file: File) => {
    const picture = await smallPicture(file);
    setRefused(picture === undefined);
    if (picture !== undefined) props.onChange(picture);
  };
  return (
    <>
      <div className="profile-preview">
        <Avatar name={props.name} hue={props.hue} picture={props.picture} />
        <div className="profile-picture-actions">
          <Button onClick={() => picker.current?.click()}>{t('choosePicture')}</Button>
          <Button
            look="quiet"
            aria-label={t('removePicture')}
            disabled={props.picture === undefined}
            onClick={() => props.onChange('removed')}
          >
            {t('remove')}
          </Button>
        </div>
      </div>
      {isRefused && <Failure error={PHOTO_REFUSED} />}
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
