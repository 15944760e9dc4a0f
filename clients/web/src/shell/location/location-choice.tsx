import { useEffect, useState } from 'react';
import { type Finding, findLocation, keepsLocation } from './photo-location.ts';
import { t } from './texts.ts';

/** Appears only for an attached file that has a location, or may have one. */
export function LocationChoice({ file }: { readonly file: File }) {
  const [finding, setFinding] = useState<Finding>();
  useEffect(() => void findLocation(file).then(setFinding), [file]);
  if (finding === undefined) return null;
  return (
    <>
      {finding.rest !== 'nothing' && (
        <p className="attachment-note small">{t(`rest.${finding.rest}`)}</p>
      )}
      {finding.withoutLocation !== file && (
        <label className="attachment-location small">
          <input
            type="checkbox"
            defaultChecked={keepsLocation.has(file)}
            onChange={({ target }) => keepsLocation[target.checked ? 'add' : 'delete'](file)}
          />
          {t('send')}
        </label>
      )}
    </>
  );
}
