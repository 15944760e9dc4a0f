import { Smile } from 'lucide-react';
import { type RefObject, useEffect, useState } from 'react';
import { places } from '../../platform/place/use-place.ts';
import { IconButton } from '../../ui/button.tsx';
import { Popup } from '../../ui/popup.tsx';
import { EmojiGrid } from '../message/emoji-grid.tsx';
import { thenWrite } from './composer-notes.tsx';
import { t } from './texts.ts';

/** Puts an emoji into the message field, in place of its selection. */
export function EmojiButton(props: {
  readonly field: RefObject<HTMLTextAreaElement | null>;
  readonly disabled: boolean;
  readonly onWrite: (text: string) => void;
}) {
  const [beside, setBeside] = useState<DOMRect>();
  useEffect(() => places.subscribe(() => setBeside(undefined)), []);
  const insert = (emoji: string) => {
    const field = props.field.current;
    if (field === null) return;
    const { value, selectionStart, selectionEnd } = field;
    const upToCaret = value.slice(0, selectionStart) + emoji;
    thenWrite(() => {
      setBeside(undefined);
      props.onWrite(upToCaret + value.slice(selectionEnd));
    });
    field.setSelectionRange(upToCaret.length, upToCaret.length);
  };
  return (
    <>
      <span className="composer-emoji-button">
        <IconButton
          label={t('emoji.insert')}
          icon={<Smile />}
          aria-haspopup="dialog"
          disabled={props.disabled}
          onClick={({ currentTarget }) => setBeside(currentTarget.getBoundingClientRect())}
        />
      </span>
      {beside && (
        <Popup title={t('emoji.insert')} beside={beside} onClose={() => setBeside(undefined)}>
          <EmojiGrid onChoose={insert} />
          <p className="popup-note soft small">{t('emoji.others')}</p>
        </Popup>
      )}
    </>
  );
}
