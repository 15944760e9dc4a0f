// Positions the bars with notices about the device and the account. They can appear at any time, so each pane has a
// slot for them where they do not move a control that the person is about to press.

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

/** Marks where the bars appear. The page must render exactly one `PageBarsSlot` at a time. */
export function PageBarsSlot() {
  const bars = useContext(BarsContext);
  const take = useCallback((place: HTMLElement | null) => bars && place?.append(bars), [bars]);
  return <div className="page-bars" ref={take} />;
}
