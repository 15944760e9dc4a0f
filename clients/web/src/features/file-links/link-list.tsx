// The list of a person's file links.

import type { FileLinkView, Id } from '@rockpool/client-core';
import { useCallback } from 'react';
import english from '../../../messages/en/file-links.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import { focusPane } from '../../shell/focus.ts';
import { Button } from '../../ui/button.tsx';
import { ownDeviceName } from '../../ui/device-words.ts';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { usePolled } from '../../ui/use-polled.ts';
import { dateInWords } from '../../ui/words.ts';
import './link-list.css';

const t = texts('file-links', english);

export function termsInWords({ isOnce, expiresMs, downloads }: FileLinkView): string {
  const date = dateInWords(expiresMs, 'shortDayAndTime');
  return isOnce ? t('termsOnce', { date }) : t('terms', { date, count: downloads });
}

/** Lists the links that still work. If `onShow` is given, all links belong to one file, so the file's name is left out. */
export function LinkList(props: {
  readonly links: readonly FileLinkView[];
  readonly onShow?: (id: Id) => void;
  readonly onRevoked: () => Promise<void>;
}) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const { links, onShow } = props;
  const revoke = async (id: Id, button: HTMLElement) => {
    const heading = button.closest('dialog')?.querySelector<HTMLElement>('h2');
    await run(() => rockpool.revokeFileLink(id).finally(props.onRevoked));
    // The focused button has disappeared with its row, so the focus moves to the dialog's heading or to the pane.
    if (heading) heading.focus();
    else focusPane('details');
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
              <Source link={link} />
            </div>
            {onShow && !link.isRevoked && (
              <Button variant="quiet" onClick={() => onShow(link.id)}>
                {t('show')}
              </Button>
            )}
            {!link.isRevoked && (
              <Button
                variant="quiet"
                className="button-danger-text"
                busy={busy}
                onClick={(event) => revoke(link.id, event.currentTarget)}
              >
                {t('revoke')}
              </Button>
            )}
          </li>
        ))}
      </ul>
      {error !== undefined && <Failure error={error} />}
    </section>
  );
}

/** Names the device that serves a link, unless this device serves it. */
function Source({ link }: { readonly link: FileLinkView }) {
  const devices = useView().me?.devices ?? [];
  const device = devices.find(({ deviceId }) => deviceId === link.deviceId);
  if (device === undefined) return null;
  const name = ownDeviceName(device, devices).full;
  return (
    <p className="soft small" role="status">
      {t(link.isRevoked ? 'revokedOn' : 'servedBy', { name })}
    </p>
  );
}

export function useFileLinks() {
  const { rockpool } = useServices();
  const { value, refresh } = usePolled(useCallback(() => rockpool.fileLinks(), [rockpool]));
  return { links: value ?? [], refresh };
}
