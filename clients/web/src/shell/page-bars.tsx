// Bars about the device and the account. They arrive unasked, so each pane has a place for them where they move no control.

import { createContext, type ReactNode, useCallback, useContext, useState } from 'react';
import { createPortal } from 'react-dom';

const BarsContext = createContext<HTMLElement | undefined>(undefined);

/** The bars are drawn once and moved between the places, so that a dismissed one does not return with the next pane. */
export function PageBars(props: { readonly bars: ReactNode; readonly children: ReactNode }) {
  const [element] = useState(() => document.createElement('div'));
  return (
    <BarsContext value={element}>
      {props.children}
      {createPortal(props.bars, element)}
    </BarsContext>
  );
}

/** The page must have exactly one of these at a time. */
export function PlaceOfBars() {
  const bars = useContext(BarsContext);
  const take = useCallback((place: HTMLElement | null) => bars && place?.append(bars), [bars]);
  return <div className="page-bars" ref={take} />;
}
