import type { ActionError } from '@rockpool/client-core';
import { TriangleAlert } from 'lucide-react';
import { fromEngine } from '../platform/language/language.ts';
import './failure.css';

/** An error and what to do, announced by screen readers at once. */
export function Failure({ error }: { readonly error: Pick<ActionError, 'message' | 'remedy'> }) {
  return (
    <div role="alert" className="failure">
      <TriangleAlert aria-hidden="true" />
      <p>
        <strong>{fromEngine(error.message)}</strong> {fromEngine(error.remedy)}
      </p>
    </div>
  );
}
