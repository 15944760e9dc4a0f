// The settings screen, which leads to everything that a person can set.

import { ChevronRight } from 'lucide-react';
import { type ReactNode, useId } from 'react';
import english from '../../../messages/en/settings.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { useView } from '../../platform/services.ts';
import { serversInWords } from '../../shell/rail/server-status.tsx';
import { renderSlot, useSlots } from '../../shell/slots.ts';
import { Advanced } from '../../ui/advanced.tsx';
import { Avatar } from '../../ui/avatar.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { LanguageField } from '../../ui/language-field.tsx';
import { OperatorLine } from '../../ui/operator.tsx';
import { TranslationNotice } from '../../ui/translation-notice.tsx';
import './settings-screen.css';

const t = texts('settings', english);

export function SettingsScreen({ onClose }: { readonly onClose: () => void }) {
  const view = useView();
  const { me } = view;
  const { settings, advancedSettings } = useSlots();
  if (me === undefined) return null;
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <ul className="settings-rows">
        <Row
          dialog="profile"
          icon={<Avatar name={me.name} hue={me.hue} picture={me.picture} />}
          label={t('profile')}
          hint={me.name}
        />
        {settings
          .filter((row) => row.isOffered?.(view) ?? true)
          .map(({ dialog, Icon, label, hint }) => (
            <Row
              key={dialog}
              dialog={dialog}
              icon={<Icon aria-hidden="true" />}
              label={label()}
              hint={hint(view)}
            />
          ))}
      </ul>
      {/* Changing the language needs a reload, which would end the sign-in on a borrowed computer. */}
      {me.temporaryUntilMs === undefined ? (
        <div className="dialog-section">
          <LanguageField />
        </div>
      ) : (
        <TranslationNotice />
      )}
      <Advanced startsOpen={me.hidesAddress}>{renderSlot(advancedSettings, {})}</Advanced>
      <p className="dialog-section soft small">{serversInWords(view.server)}</p>
      <OperatorLine />
      <p className="small">
        <a href="/licenses.txt" target="_blank" rel="noreferrer">
          {t('licenses')}
        </a>
      </p>
    </Dialog>
  );
}

function Row(props: {
  readonly dialog: string;
  readonly icon: ReactNode;
  readonly label: string;
  readonly hint: string;
}) {
  const id = useId();
  return (
    <li className="settings-row">
      {props.icon}
      <div className="settings-row-words">
        <button type="button" aria-describedby={id} onClick={() => openDialog(props.dialog)}>
          {props.label}
        </button>
        <span id={id} className="soft small">
          {props.hint}
        </span>
      </div>
      <ChevronRight aria-hidden="true" />
    </li>
  );
}
