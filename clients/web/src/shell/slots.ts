// Draws what the features have put into the slots.

import { createContext, createElement, Fragment, type FunctionComponent, useContext } from 'react';
import { ErrorBoundary } from '../ui/error-boundary.tsx';
import { collectSlots, type Slots } from './feature.ts';

export const SlotsContext = createContext(collectSlots([]));

export function useSlots(): Slots {
  return useContext(SlotsContext);
}

/** The parts of a slot never change, so they need no keys. One that fails is left out until its message or pool changes. */
export function drawAll<Props extends object>(
  parts: readonly FunctionComponent<Props>[],
  props: NoInfer<Props>,
) {
  const subject = 'entry' in props ? props.entry : 'pool' in props ? props.pool : undefined;
  const draw = (Part: FunctionComponent<Props>) =>
    createElement(ErrorBoundary, { subject, fallback: null }, createElement(Part, props));
  return createElement(Fragment, null, ...parts.map(draw));
}
