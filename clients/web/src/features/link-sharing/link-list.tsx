import type { FileLinkView, Id } from '@rockpool/client-core';
import { useServices } from '../../services.ts';
import { Button } from '../../ui/button.tsx';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { dateInWords } from '../../ui/words.ts';
import { t } from './texts.ts';
import './link-list.css';

export function termsInWords({ isOnce, expiresMs, downloads }: FileLinkView): string {
  const date = dateInWords(expiresMs, 'shortDayAndTime');
  return isOnce ? t('termsOnce', { date }) : t('terms', { date, count: downloads });
}

/** Links of this device that still work. With `onShow` they are all to one file, which is then not named. */
export function LinkList(props: {
  readonly links: readonly FileLinkView[];
  readonly onShow?: (id: Id) => void;
  readonly onRevoked: () => Promise<void>;
}) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const { links, onShow } = props;
  const revoke = async (id: Id) => {
    await run(() => rockpool.revokeFileLink(id).finally(props.onRevoked));
    // The button is gone.
    document.querySelector<HTMLElement>('dialog[open] h2')?.focus();
  };
  if (links.length === 0) return null;
  return (
    <section className="dialog-choice">
      <h3>{t('working')}</h3>
      <ul className="link-list">
        {links.map((link) => (
          <li key={link.id}>
            <div>
              {!onShow && <bdi>{link.name}</bdi>}
              <p className="soft small">{termsInWords(link)}</p>
            </div>
            {onShow && (
              <Button look="quiet" onClick={() => onShow(link.id)}>
                {t('show')}
              </Button>
            )}
            <Button
              look="quiet"
              className="button-danger-text"
              busy={busy}
              onClick={() => revoke(link.id)}
            >
              {t('revoke')}
            </Button>
          </li>
        ))}
      </ul>
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}
