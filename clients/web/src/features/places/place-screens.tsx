// The card that shows a sent location, and the dialog that finds and sends one.

import { MapPin } from 'lucide-react';
import { useEffect, useState } from 'react';
import english from '../../../messages/en/places.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useSendFromForm } from '../../shell/composer/use-outbox.ts';
import type { MessageBodyProps, PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { GOOD_METRES, type Located, locate } from './locate.ts';
import { degreesOf, locationText, mapLink } from './map-links.ts';
import { inMenu } from './menu-texts.ts';
import { type GeoPosition, locationOf } from './place-text.ts';
import './places.css';

const t = texts('places', english);

export function PlaceCard({ entry, tabIndex, mark }: MessageBodyProps) {
  const spot = locationOf(entry);
  return (
    spot && (
      <>
        <MapLink {...{ spot, tabIndex }} />
        {mark}
      </>
    )
  );
}

/** The card shows no map, because the server of the map tiles would learn the location. */
function MapLink({ spot, tabIndex }: { readonly spot: GeoPosition; readonly tabIndex?: number }) {
  const metres = Math.ceil(spot.accuracyMetres);
  return (
    <a
      className="place-card"
      href={mapLink(spot, navigator.userAgent)}
      target="_blank"
      rel="noreferrer"
      tabIndex={tabIndex}
    >
      <MapPin aria-hidden="true" />
      <span>
        <strong>{t('open')}</strong>
        <span className="small">
          <bdi dir="ltr">{degreesOf(spot).join(', ')}</bdi>
        </span>
        <span className="small">{t(metres > GOOD_METRES ? 'roughly' : 'within', { metres })}</span>
      </span>
    </a>
  );
}

function after(ms: number, run: () => void): () => void {
  const timer = setTimeout(run, ms);
  return () => clearTimeout(timer);
}

export function PlaceDialog({ pool, onClose }: PoolProps & { readonly onClose: () => void }) {
  const sendText = useSendFromForm(pool, 'public');
  const [{ state, spot }, setLocated] = useState<Located>({ state: 'searching' });
  const isSearching = state === 'searching';
  useEffect(
    () => (isSearching ? locate(navigator.geolocation, after, setLocated) : undefined),
    [isSearching],
  );
  const isRough = spot !== undefined && spot.accuracyMetres > GOOD_METRES;
  const send = () => spot && sendText({ text: locationText(spot) }, onClose);
  return (
    <Dialog title={inMenu('send')} onClose={onClose}>
      <p role="status">{t(state)}</p>
      {spot && <MapLink spot={spot} />}
      {isRough && <Caution>{t('approximate')}</Caution>}
      {!isSearching && (isRough || spot === undefined) && (
        <Button onClick={() => setLocated({ state: 'searching' })}>{t('again')}</Button>
      )}
      <Button variant="primary" disabled={spot === undefined} onClick={send}>
        {t('send')}
      </Button>
    </Dialog>
  );
}
