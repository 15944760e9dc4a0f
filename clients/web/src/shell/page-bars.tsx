// Positions the bars that report on the device and the account. Bars appear unprompted, so each pane has a place for
// them where they shift no control.

import { createContext, type ReactNode, useCallback, useContext, useState } from 'react';
import { createPortal } from 'react-dom';

const BarsContext = createContext<HTMLElement | undefined>(undefined);

/** The bars are rendered once and moved between the panes, so that a dismissed bar does not reappear in the next pane. */
export function PageBars(props: { readonly bars: ReactNode; readonly children: ReactNode }) {
  const [element] = useState(() => document.createElement('div'));
  return (
    <BarsContext value={element}>
      {props.children}
      {createPortal(props.bars, element)}
    </BarsContext>
  );
}

/** Marks where the bars appear. The page must render exactly one `PlaceOfBars` at a time. */
export function PlaceOfBars() {
  const bars = useContext(BarsContext);
  const take = useCallback((place: HTMLElement | null) => bars && place?.append(bars), [bars]);
  return <div className="page-bars" ref={take} />;
}
