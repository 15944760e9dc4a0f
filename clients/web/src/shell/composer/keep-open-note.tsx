import { Sun } from 'lucide-react';
import { t } from '../../features/files/texts.ts';
import { isTouchScreen } from '../../ui/touch.ts';
import '../../features/files/transfers.css';

/** Phones put a page to sleep as soon as it is not on the screen. */
export function KeepOpenNote({ filesAre }: { readonly filesAre: 'moving' | 'prepared' }) {
  if (!isTouchScreen()) return null;
  return (
    <p className="keep-open soft small">
      <Sun aria-hidden="true" />
      {t(`keepOpen.${filesAre}`)}
    </p>
  );
}
