// Renders the components that the features have put into the shell's slots.

import { createContext, createElement, Fragment, type FunctionComponent, useContext } from 'react';
import { ErrorBoundary } from '../ui/error-boundary.tsx';
import { collectSlots, type Slots } from './feature.ts';

export const SlotsContext = createContext(collectSlots([]));

export function useSlots(): Slots {
  return useContext(SlotsContext);
}

/**
 * Renders a slot's components. They need no React keys, because the list never changes. A component that throws is
 * omitted until its message or pool changes.
 */
export function renderSlot<Props extends object>(
  parts: readonly FunctionComponent<Props>[],
  props: NoInfer<Props>,
) {
  const subject = 'entry' in props ? props.entry : 'pool' in props ? props.pool : undefined;
  const draw = (Part: FunctionComponent<Props>) =>
    createElement(ErrorBoundary, { subject, fallback: null }, createElement(Part, props));
  return createElement(Fragment, null, ...parts.map(draw));
}
