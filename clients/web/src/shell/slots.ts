// Draws what the features have put into the slots.

import { createContext, createElement, Fragment, type FunctionComponent, useContext } from 'react';
import { collectSlots, type Slots } from './feature.ts';

export const SlotsContext = createContext(collectSlots([]));

export function useSlots(): Slots {
  return useContext(SlotsContext);
}

/** The parts of a slot never change, so they need no keys. */
export function drawAll<Props extends object>(
  parts: readonly FunctionComponent<Props>[],
  props: NoInfer<Props>,
) {
  return createElement(Fragment, null, ...parts.map((Part) => createElement(Part, props)));
}
