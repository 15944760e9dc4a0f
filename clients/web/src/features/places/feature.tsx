// The feature that sends the person's location, as a card that opens the reader's map app.

import { MapPin } from 'lucide-react';
import { loadedSoon } from '../../platform/loaded-on-use.ts';
import { openDialog } from '../../platform/place/use-place.ts';
import { inPool } from '../../shell/dialogs.tsx';
import type { Feature } from '../../shell/feature.ts';
import { maySend, mayWrite } from '../../shell/rights.ts';
import { dialogOnUse, onUse } from '../../ui/on-use.tsx';
import { inMenu } from './menu-texts.ts';
import { locationOf } from './place-text.ts';

const screens = () => import('./place-screens.tsx');
const Card = onUse(
  loadedSoon(async () => (await screens()).PlaceCard),
  ({ text }) => text,
);
const PlaceDialog = dialogOnUse(async () => (await screens()).PlaceDialog);

export const places: Feature = {
  dialogs: {
    place: inPool(
      (props) => mayWrite(props.pool) && maySend(props.pool) && <PlaceDialog {...props} />,
    ),
  },
  addChoices: [
    // The choice is hidden during a whisper, because the dialog sends to everybody, which the person would not expect.
    ({ pool, whisperTo }) =>
      mayWrite(pool) && maySend(pool) && whisperTo === undefined
        ? { text: inMenu('send'), Icon: MapPin, choose: () => openDialog('place') }
        : undefined,
  ],
  messageTraits: [(entry) => locationOf(entry) && { words: `📍 ${inMenu('place')}` }],
  messageBodies: [{ takes: (entry) => locationOf(entry) !== undefined, Body: Card }],
};
