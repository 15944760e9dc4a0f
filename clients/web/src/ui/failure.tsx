// Shows errors to the person, and offers a report that helps somebody to diagnose them.

import type { ActionError } from '@rockpool/client-core';
import { ClipboardCopy, TriangleAlert } from 'lucide-react';
import { useContext, useState } from 'react';
import { browserName } from '../platform/adapters/browser-name.ts';
import { pageBuild, pageVersion } from '../platform/adapters/page-build.ts';
import { fromEngine } from '../platform/language/language.ts';
import { failureReport } from '../platform/log.ts';
import { ServicesContext } from '../platform/services.ts';
import { Button } from './button.tsx';
import { copyText } from './copy-text.ts';
import { OperatorContact } from './operator.tsx';
import { isUnexplained } from './own-error.ts';
import { t } from './texts.ts';
import './failure.css';

/** Shows an error and what to do about it. Screen readers announce it immediately. */
export function Failure({ error }: { readonly error: Omit<ActionError, 'code'> }) {
  return (
    <>
      <div role="alert" className="failure">
        <TriangleAlert aria-hidden="true" />
        <p>
          <strong>{fromEngine(error, 'message')}</strong> {fromEngine(error, 'remedy')}
          <OperatorContact after={`${error.message} ${error.remedy}`} />
        </p>
      </div>
      {isUnexplained(error) && <CopyReport />}
    </>
  );
}

/**
 * Renders a button that copies the latest failures of the page and the engine. If the browser refuses to copy, the
 * report is shown so that the person can copy it by hand.
 */
export function CopyReport() {
  const rockpool = useContext(ServicesContext)?.rockpool;
  const [made, setMade] = useState<{ readonly report: string; readonly isCopied: boolean }>();
  const copy = async () => {
    const page = {
      version: `${pageVersion()} (${pageBuild()})`,
      browser: browserName(navigator.userAgent),
    };
    const report = await failureReport(page, rockpool);
    setMade({ report, isCopied: await copyText(report) });
  };
  return (
    <div className="copy-report small">
      <Button variant="quiet" icon={<ClipboardCopy aria-hidden="true" />} onClick={copy}>
        {t('report.copy')}
      </Button>
      <span className="soft" aria-live="polite">
        {made && t(made.isCopied ? 'report.copied' : 'report.notCopied')}
      </span>
      {made?.isCopied === false && (
        <textarea
          aria-label={t('report.label')}
          dir="ltr"
          rows={6}
          readOnly
          value={made.report}
          onFocus={({ target }) => target.select()}
        />
      )}
    </div>
  );
}
