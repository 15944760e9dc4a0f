import { useEffect, useState } from 'react';
import { keepsLocation, withoutLocation } from '../files/photo-location.ts';
import { t } from './texts.ts';

/** Appears only for a photo that has a location. */
export function LocationChoice({ file }: { readonly file: File }) {
  const [hasLocation, setHasLocation] = useState(false);
  useEffect(() => {
    withoutLocation(file).then(
      (result) => setHasLocation(result !== file),
      () => {},
    );
  }, [file]);
  if (!hasLocation) return null;
  return (
    <label className="attachment-location small">
      <input
        type="checkbox"
        defaultChecked={keepsLocation.has(file)}
        onChange={({ target }) => keepsLocation[target.checked ? 'add' : 'delete'](file)}
      />
      {t('sendLocation')}
    </label>
  );
}
