// Helps a person move this page's URL, with its invite, to the installed app or from a web view to a real browser.

import { Copy } from 'lucide-react';
import { useState } from 'react';
import { isWebKit } from '../../platform/adapters/install-offer.ts';
import { rich } from '../../platform/language/rich.ts';
import { Button } from '../../ui/button.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { TextField } from '../../ui/field.tsx';
import { t } from './texts.ts';
import './carry-link.css';

/**
 * The steps that move an invite into the installed app through the clipboard. iOS offers two other ways, and both are
 * unfit: a cookie would reveal the invite to the server, and a start URL with the invite would stay in the app's icon
 * and open the used invite at each start.
 */
export function IntoApp() {
  return (
    <ol className="carry-steps">
      <li>
        <p>{t('app.copy')}</p>
        <CopyLink variant="primary" />
      </li>
      <li>{rich(t, 'app.add')}</li>
      <li>{rich(t, 'app.paste')}</li>
    </ol>
  );
}

export function OutOfWebView() {
  const address = addressInBrowser();
  return (
    <div className="carry-link">
      <p>{rich(t, 'out.text')}</p>
      {address !== undefined && (
        <a className="button button-primary" href={address}>
          {t('out.open')}
        </a>
      )}
      <CopyLink variant="plain" />
    </div>
  );
}

/**
 * Returns a URL that opens this page in the system's browser. Some apps ignore these URL schemes, so the link can
 * always be copied too.
 */
function addressInBrowser(): string | undefined {
  const { href, protocol } = location;
  if (navigator.userAgent.includes('Android')) {
    // Android reads the intent from the last `#`, so the page's own fragment before it is preserved.
    return `intent:${href.slice(protocol.length)}#Intent;scheme=${protocol.slice(0, -1)};end`;
  }
  return isWebKit() && navigator.maxTouchPoints > 0 ? `x-safari-${href}` : undefined;
}

function CopyLink({ variant }: { readonly variant: 'primary' | 'plain' }) {
  const [isCopied, setIsCopied] = useState<boolean>();
  const copy = async () => setIsCopied(await copyText(location.href));
  return (
    <div className="carry-link">
      <Button variant={variant} icon={<Copy aria-hidden="true" />} onClick={copy}>
        {t('copy')}
      </Button>
      {isCopied && <p role="status">{t('copied')}</p>}
      {isCopied === false && (
        <TextField
          label={t('copyByHand')}
          value={location.href}
          readOnly
          autoFocus
          onFocus={({ target }) => target.select()}
        />
      )}
    </div>
  );
}
