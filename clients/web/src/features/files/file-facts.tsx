// The section about files in the details of a message.

import { useView } from '../../platform/services.ts';
import { filesOf } from '../../shell/message/albums.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import type { Message } from '../../shell/rights.ts';
import { fileName } from '../../ui/file-name.ts';
import { Phrases } from '../../ui/phrases.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { t } from './texts.ts';
import { copyWords, pathWords } from './transfer-words.ts';
import './file-card.css';

/** Lists each of the message's files, with where it is stored and whether it was transferred directly or relayed. */
export function FileFacts({ entry }: { readonly entry: Message }) {
  const { poolId } = useMessageContext();
  const here = useView().me?.devices.find(({ isThis }) => isThis);
  const hereThen = here?.formerIds?.find((id) => id === entry.deviceId) ?? here?.deviceId;
  const files = filesOf(entry);
  return (
    <section>
      <h3>{t('several', { count: files.length })}</h3>
      <ul className="file-facts">
        {files.map((file) => {
          const path = pathWords(file, poolId === file.author.userId, hereThen);
          return (
            <li key={file.id}>
              <p className="file-card-name">{fileName(file)}</p>
              <p className="soft small">
                {bytesInWords(file.size)} · <span>{copyWords(file)}</span>
              </p>
              {path !== undefined && (
                <p className="soft small">
                  <Phrases text={path} />
                </p>
              )}
              {file.transfer.isOriginal && <p className="soft small">{t('original')}</p>}
            </li>
          );
        })}
      </ul>
    </section>
  );
}
