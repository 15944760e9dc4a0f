import {
  type ReactNode,
  useEffect,
  useEffectEvent,
  useLayoutEffect,
  useMemo,
  useSyncExternalStore,
} from 'react';
import { usePlace } from '../../platform/place/use-place.ts';
import { Observable } from '../../ui/observable.ts';
import { ONE_PANE, useMediaQuery } from '../../ui/use-screen.ts';
import { firstNote, NOTE_PANES, type NoteTopic } from './ranked-notes.ts';

/** The notes in the panes that are on the screen. */
const due = new Observable<readonly { readonly topic: NoteTopic }[]>([]);

/**
 * Shows its children while no other note ranks higher. Render a note's dialog outside of it, because the dialog would otherwise
 * close when the note is hidden.
 */
export function Note(props: {
  readonly topic: NoteTopic;
  readonly onShown?: () => void;
  readonly children: ReactNode;
}) {
  const { topic } = props;
  const note = useMemo(() => ({ topic }), [topic]);
  const isDue = useIsOnScreen(NOTE_PANES[topic]);
  useLayoutEffect(() => {
    if (!isDue) return;
    due.set([...due.get(), note]);
    return () => due.set(due.get().filter((it) => it !== note));
  }, [note, isDue]);
  const isShown = useSyncExternalStore(due.subscribe, () => firstNote(due.get()) === note);
  const onShown = useEffectEvent(() => props.onShown?.());
  useEffect(() => {
    if (isShown) onShown();
  }, [isShown]);
  return isShown && <div data-note={topic}>{props.children}</div>;
}

function useIsOnScreen(pane: (typeof NOTE_PANES)[NoteTopic]): boolean {
  const isOnePane = useMediaQuery(ONE_PANE);
  const shown = usePlace().pane;
  if (pane === 'page') return true;
  // Of two panes, the details take the place of the list.
  if (pane === 'list') return isOnePane ? shown === 'pools' : shown !== 'details';
  return !isOnePane || (shown !== 'pools' && shown !== 'details');
}
