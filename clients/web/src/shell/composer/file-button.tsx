import { Camera, Image } from 'lucide-react';
import { type ReactNode, useRef } from 'react';
import { canPickHandles, pickFiles } from '../../platform/adapters/file-handles.ts';
import { IconButton } from '../../ui/button.tsx';
import { isTouchScreen } from '../../ui/touch.ts';
import { t } from '../conversation/texts.ts';

interface Choice {
  readonly disabled: boolean;
  readonly onChosen: (files: readonly File[]) => void;
}

export function PictureButtons({ hidden, ...choice }: Choice & { readonly hidden: boolean }) {
  return (
    <span className="composer-pictures" hidden={hidden}>
      <FileButton label={t('photos')} icon={<Image />} accept="image/*,video/*" {...choice} />
      <FileButton
        label={t('camera')}
        icon={<Camera />}
        accept="image/*"
        capture="environment"
        {...choice}
      />
    </span>
  );
}

/** Opens the system's choice of files, or with `capture` its camera. */
export function FileButton(
  props: Choice & {
    readonly label: string;
    readonly icon: ReactNode;
    readonly accept?: string;
    readonly capture?: 'environment';
  },
) {
  const picker = useRef<HTMLInputElement>(null);
  const choose = async () => {
    const givesHandles = props.accept === undefined && !isTouchScreen() && canPickHandles();
    const picked = givesHandles ? await pickFiles() : undefined;
    if (picked === undefined) picker.current?.click();
    else props.onChosen(picked);
  };
  return (
    <>
      <input
        ref={picker}
        type="file"
        accept={props.accept}
        capture={props.capture}
        multiple={props.capture === undefined}
        hidden
        onChange={({ target }) => {
          props.onChosen([...(target.files ?? [])]);
          target.value = '';
        }}
      />
      <IconButton
        label={props.label}
        icon={props.icon}
        disabled={props.disabled}
        onClick={choose}
      />
    </>
  );
}
