import { Radio } from 'lucide-react';
import { type ReactNode, useState } from 'react';
import { flushSync } from 'react-dom';
import { IconButton } from '../../ui/button.tsx';
import { Popup } from '../../ui/popup.tsx';
import { t } from './texts.ts';

export interface LiveChoice {
  readonly text: string;
  readonly icon: ReactNode;
  choose(): void;
}

/** The control in a pool's header that offers what people can do together at the same time. */
export function LiveMenu({ choices }: { readonly choices: readonly (LiveChoice | undefined)[] }) {
  const [beside, setBeside] = useState<DOMRect>();
  const offered = choices.filter((choice) => choice !== undefined);
  if (offered.length === 0) return null;
  return (
    <>
      <IconButton
        label={t('menu')}
        icon={<Radio />}
        aria-haspopup="dialog"
        onClick={({ currentTarget }) => setBeside(currentTarget.getBoundingClientRect())}
      />
      {beside && (
        <Popup title={t('menu')} beside={beside} onClose={() => setBeside(undefined)}>
          <div className="popup-choices">
            {offered.map(({ text, icon, choose }) => (
              <button
                key={text}
                type="button"
                onClick={() => {
                  // The focus returns to the control first, and so also after the dialog that may follow.
                  flushSync(() => setBeside(undefined));
                  choose();
                }}
              >
                {icon}
                {text}
              </button>
            ))}
          </div>
        </Popup>
      )}
    </>
  );
}
