// Renders a warning that the person should read before continuing.

import { ShieldAlert } from 'lucide-react';
import type { ReactNode } from 'react';
import './caution.css';

export function Caution({ children }: { readonly children: ReactNode }) {
  return (
    <div className="caution">
      <ShieldAlert aria-hidden="true" />
      <p>{children}</p>
    </div>
  );
}
