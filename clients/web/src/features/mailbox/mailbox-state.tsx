// The section that shows in one line whether the servers' mailbox works, and how full it is.

import english from '../../../messages/en/mailbox-settings.json' with { type: 'json' };
import { rich } from '../../platform/language/rich.ts';
import { texts } from '../../platform/language/texts.ts';
import { useView } from '../../platform/services.ts';
import { isFullDevice } from '../../shell/rights.ts';
import { ToneMark } from '../../ui/tone-mark.tsx';
import { bytesInWords } from '../../ui/words.ts';

const t = texts('mailbox-settings', english);

const ALMOST_FULL_PERCENT = 90;

/** `isForAdmin` adds what the servers' operator can do about a missing or failed mailbox. */
export function MailboxState(props: { readonly className: string; readonly isForAdmin?: true }) {
  const view = useView();
  // A borrowed computer does not query the mailbox, so it has no state to show.
  if (!isFullDevice(view)) return null;
  const mailbox = view.me?.mailbox;
  const { usedPercent = 0, fileBytesMax = 0 } = mailbox ?? {};
  const state = mailbox === undefined ? 'none' : mailbox.isDown ? 'down' : 'on';
  const tone = state === 'down' ? 'bad' : usedPercent >= ALMOST_FULL_PERCENT ? 'fair' : 'good';
  return (
    <section>
      <h3>{t('title')}</h3>
      <div className={props.className}>
        {state !== 'none' && <ToneMark tone={tone} />}
        <p>
          {t(`state.${state}`, { percent: usedPercent, size: bytesInWords(fileBytesMax) })}{' '}
          {props.isForAdmin && state !== 'on' && rich(t, `remedy.${state}`, {})}
        </p>
      </div>
    </section>
  );
}
