// Tells the page how the state of a pool's mailbox affects the delivery of messages and files.

import { t } from '../../shell/message/texts.ts';
import type { PoolTraitsOf } from '../../shell/traits.ts';
import { bytesInWords } from '../../ui/words.ts';

export const mailboxTraits: PoolTraitsOf = ({ mailbox }) =>
  mailbox && {
    ...(mailbox.isOn && { laterDelivery: mailbox.error ? 'disturbed' : 'works' }),
    ...(mailbox.mayLackOwn && { mayLackEarlier: true }),
    ...(mailbox.waitsForKey && { awaits: 'key' }),
    ...(mailbox.isFetching && { awaits: 'fetching' }),
    isUploading: (entryId) => mailbox.files[entryId]?.state === 'uploading',
    uploadInWords: ({ id, size }) => {
      const file = mailbox.files[id];
      if (file === undefined || file.state === 'left') return undefined;
      if (file.state !== 'uploading') return t(`mark.${file.state}`);
      return t('mark.uploading', { part: bytesInWords(file.bytes), size: bytesInWords(size) });
    },
  };
