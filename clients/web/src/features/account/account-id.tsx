import { Check, Copy } from 'lucide-react';
import { useState } from 'react';
import { rich } from '../../platform/language/rich.ts';
import { Button } from '../../ui/button.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { t } from './texts.ts';

/** By this id the operator finds the account, because servers know no names. */
export function AccountId({ id }: { readonly id: string }) {
  const [copied, setCopied] = useState(false);
  return (
    <div className="account-id">
      <p className="soft small">{rich(t, 'accountId', { id })}</p>
      <Button
        look="quiet"
        icon={copied ? <Check aria-hidden="true" /> : <Copy aria-hidden="true" />}
        onClick={async () => setCopied(await copyText(id))}
      >
        {copied ? t('copied') : t('copy')}
      </Button>
    </div>
  );
}
