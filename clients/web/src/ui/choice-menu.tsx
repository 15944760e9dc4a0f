// Renders a button that opens a small menu of choices.

import { Ellipsis, type LucideIcon } from 'lucide-react';
import { useEffect, useState } from 'react';
import { flushSync } from 'react-dom';
import { places } from '../platform/place/use-place.ts';
import { IconButton } from './button.tsx';
import { Popup } from './popup.tsx';
import { t } from './texts.ts';

export interface Choice {
  readonly text: string;
  readonly Icon: LucideIcon;
  /** True if the choice is seldom needed. The menu then puts it behind "More". */
  readonly isRare?: boolean;
  /** `beside` is the bounding rectangle of the menu's button. */
  choose(beside: DOMRect): void;
}

/** Renders nothing if there are no choices. */
export function ChoiceMenu(props: {
  readonly label: string;
  readonly Icon: LucideIcon;
  readonly choices: readonly (Choice | false | undefined)[];
  readonly disabled?: boolean;
}) {
  const [beside, setBeside] = useState<DOMRect>();
  const [showsRare, setShowsRare] = useState(false);
  useEffect(() => places.subscribe(() => setBeside(undefined)), []);
  const choices = props.choices.flatMap((choice) => choice || []);
  if (choices.length === 0) return null;
  const usual = choices.filter(({ isRare }) => !isRare);
  const listed = showsRare || usual.length === 0 ? choices.filter(({ isRare }) => isRare) : usual;
  return (
    <>
      <IconButton
        label={props.label}
        icon={<props.Icon />}
        aria-haspopup="dialog"
        disabled={props.disabled}
        onClick={({ currentTarget }) => {
          setShowsRare(false);
          setBeside(currentTarget.getBoundingClientRect());
        }}
      />
      {beside && (
        <Popup
          key={String(showsRare)}
          title={props.label}
          beside={beside}
          onClose={() => setBeside(undefined)}
        >
          <div className="popup-choices">
            {listed.map(({ text, Icon, choose }) => (
              <button
                key={text}
                type="button"
                onClick={() => {
                  // Close the menu first, so that its button has the focus and gets it back after any dialog that opens next.
                  flushSync(() => setBeside(undefined));
                  choose(beside);
                }}
              >
                <Icon aria-hidden="true" />
                {text}
              </button>
            ))}
            {listed === usual && usual.length < choices.length && (
              <button type="button" onClick={() => setShowsRare(true)}>
                <Ellipsis aria-hidden="true" />
                {t('more')}
              </button>
            )}
          </div>
        </Popup>
      )}
    </>
  );
}
