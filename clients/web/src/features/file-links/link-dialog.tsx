// The dialog that creates, shows and revokes the links with which a visitor downloads a file from this device.

import type { FileEntry, FileLinkView, Id } from '@rockpool/client-core';
import { Check, Copy } from 'lucide-react';
import { useState } from 'react';
import english from '../../../messages/en/file-links.json' with { type: 'json' };
import { isAtPhoneAddress, isOnLocalhost } from '../../platform/address-kind.ts';
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { fileName } from '../../ui/file-name.ts';
import { QrCode } from '../../ui/qr-code.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { Step } from '../../ui/step.tsx';
import { useAction } from '../../ui/use-action.ts';
import { LinkList, termsInWords, useFileLinks } from './link-list.tsx';

const t = texts('file-links', english);

const HOUR_MS = 3_600_000;
const LINK_LIFETIMES = {
  once: { lifeMs: 7 * 24 * HOUR_MS, isOnce: true },
  hour: { lifeMs: HOUR_MS, isOnce: false },
  day: { lifeMs: 24 * HOUR_MS, isOnce: false },
  week: { lifeMs: 7 * 24 * HOUR_MS, isOnce: false },
  month: { lifeMs: 30 * 24 * HOUR_MS, isOnce: false },
};
type Terms = keyof typeof LINK_LIFETIMES;

export function LinkDialog(props: {
  readonly poolId: Id;
  readonly entry: FileEntry;
  readonly onClose: () => void;
}) {
  const { rockpool } = useServices();
  const { poolId, entry } = props;
  const { pools, ownPool } = useView();
  const hasMailbox = [ownPool, ...pools].some((it) => it?.id === poolId && it.mailbox?.isOn);
  const { links: all, refresh } = useFileLinks();
  const links = all.filter((it) => it.poolId === poolId && it.entryId === entry.id);
  const [terms, setTerms] = useState<Terms>('once');
  const [shownId, setShownId] = useState<Id>();
  const shown = links.find(({ id }) => id === shownId);
  const { busy, error, run } = useAction();
  const create = async () => {
    const made = await run(() =>
      rockpool.createFileLink(poolId, entry.id, LINK_LIFETIMES[terms]).finally(refresh),
    );
    if (made.ok) setShownId(made.value.id);
  };
  return (
    <Dialog title={t('title')} onClose={props.onClose}>
      {shown ? (
        <ShownLink key={shown.id} link={shown} onAnother={() => setShownId(undefined)} />
      ) : (
        <Step>
          {shownId !== undefined && <p role="status">{t('ended')}</p>}
          <p className="link-lead">{t('lead', { name: fileName(entry) })}</p>
          {entry.folder && <p className="soft small">{t('asArchive')}</p>}
          <SelectField
            label={t('validFor')}
            value={terms}
            options={(Object.keys(LINK_LIFETIMES) as Terms[]).map((value) => ({
              value,
              text: t(`valid.${value}`),
            }))}
            onChoose={setTerms}
          />
          {error !== undefined && <Failure error={error} />}
          <Button variant="primary" data-first busy={busy} onClick={create}>
            {t('create')}
          </Button>
        </Step>
      )}
      <Caution>
        {t(entry.transfer.isOriginal ? 'stayOpenOriginal' : 'stayOpen')}{' '}
        {t(hasMailbox ? 'notFromMailbox' : 'notStored')}
      </Caution>
      <LinkList links={links} onShow={setShownId} onRevoked={refresh} />
    </Dialog>
  );
}

function ShownLink(props: { readonly link: FileLinkView; readonly onAnother: () => void }) {
  const { link } = props.link;
  const [copied, setCopied] = useState<boolean>();
  return (
    <Step>
      {!isOnLocalhost() && <QrCode text={link} label={t('qrCode')} />}
      {(isOnLocalhost() || isAtPhoneAddress()) && (
        <Caution>{t(isOnLocalhost() ? 'thisComputer' : 'thisNetwork')}</Caution>
      )}
      <TextField
        label={t('link')}
        value={link}
        readOnly
        dir="ltr"
        onFocus={(event) => event.target.select()}
        hint={termsInWords(props.link)}
      />
      {copied === false && <p role="alert">{t('copyRefused')}</p>}
      <div className="dialog-actions">
        <Button onClick={props.onAnother}>{t('another')}</Button>
        <Button
          variant="primary"
          data-first
          icon={copied ? <Check aria-hidden="true" /> : <Copy aria-hidden="true" />}
          onClick={() => void copyText(link).then(setCopied)}
        >
          {t(copied ? 'copied' : 'copy')}
        </Button>
      </div>
    </Step>
  );
}
