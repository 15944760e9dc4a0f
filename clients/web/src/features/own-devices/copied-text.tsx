// Shows a text that `rockpool copy` has sent. The text is not rendered as Markdown, and one tap puts it on this
// device's clipboard.

import { useState } from 'react';
import type { MessageBodyProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { t } from './texts.ts';

export function CopiedText({ entry, mark, tabIndex }: MessageBodyProps) {
  const [isCopied, setCopied] = useState<boolean>();
  if (entry.kind !== 'text') return null;
  const exact = entry.clipboard === 'crlf' ? entry.text.replaceAll('\n', '\r\n') : entry.text;
  return (
    <div className="entry-text copied-text">
      <pre dir="auto" tabIndex={tabIndex}>
        <code>{entry.text}</code>
      </pre>
      <Button tabIndex={tabIndex} onClick={async () => setCopied(await copyText(exact))}>
        {t('clipboard.copy')}
      </Button>{' '}
      <span role="status">
        {isCopied !== undefined && t(isCopied ? 'clipboard.copied' : 'clipboard.refused')}
      </span>
      {mark}
    </div>
  );
}
