// Renders a line such as "88 MB · 11 s left" so that it wraps between its phrases rather than inside them.

import { Fragment } from 'react';
import './phrases.css';

export function Phrases({ text }: { readonly text: string }) {
  return text.split(/(?<= ·) /).map((phrase, index) => (
    <Fragment key={phrase}>
      {index > 0 && ' '}
      <span className="phrase">{phrase}</span>
    </Fragment>
  ));
}
