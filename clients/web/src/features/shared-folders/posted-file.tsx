// A message that links to a file in a shared folder.

import { File } from 'lucide-react';
import { goTo, places } from '../../platform/place/use-place.ts';
import type { MessageBodyProps } from '../../shell/feature.ts';
import type { Message } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { parsePostedText } from './file-link.ts';

export const postedFileOf = (entry: Message) =>
  entry.kind === 'text' ? parsePostedText(entry.text) : undefined;

export function PostedFile({ entry, mark, tabIndex }: MessageBodyProps) {
  const { name, place } = postedFileOf(entry) ?? {};
  const open = () => {
    const here = places.current();
    const entryId = here.poolId === place?.poolId ? here.entryId : undefined;
    goTo({ ...place, entryId });
  };
  return (
    <>
      <p className="synced-posted">
        <Button icon={<File aria-hidden="true" />} tabIndex={tabIndex} onClick={open}>
          <bdi>{name}</bdi>
        </Button>
      </p>
      {mark}
    </>
  );
}
