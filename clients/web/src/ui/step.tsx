// Renders one of several screens that replace each other.

import { type ReactNode, useEffect, useRef } from 'react';
import { focusFirst } from './focus-first.ts';
import './step.css';

/**
 * A new step takes the focus, on its `data-first` element if it has one. Screen readers then continue there, and a key
 * press meant for the previous step has no effect.
 */
export function Step({ children }: { readonly children: ReactNode }) {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (element.current !== null) focusFirst(element.current);
  }, []);
  return (
    <div ref={element} className="step">
      {children}
    </div>
  );
}
