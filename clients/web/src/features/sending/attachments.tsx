import { File as FileIcon, X } from 'lucide-react';
import { IconButton } from '../../ui/button.tsx';
import { bytesInWords } from '../../ui/words.ts';
import { fileKey } from '../files/file-source.ts';
import { useShownImage } from '../files/shown-images.ts';
import { t } from './texts.ts';
import './attachments.css';

/** Files attached to the next message. */
export function Attachments(props: {
  readonly files: readonly File[];
  readonly onRemove: (file: File) => void;
}) {
  if (props.files.length === 0) return null;
  return (
    <ul className="attachments" aria-label={t('attached')}>
      {props.files.map((file) => (
        <li key={fileKey(file)} className="attachment">
          <Preview file={file} />
          <div className="attachment-words">
            <p className="attachment-name">{file.name}</p>
            <p className="soft small">{bytesInWords(file.size)}</p>
          </div>
          <IconButton
            label={t('removeNamed', { name: file.name })}
            icon={<X />}
            onClick={() => props.onRemove(file)}
          />
        </li>
      ))}
    </ul>
  );
}

function Preview({ file }: { readonly file: File }) {
  const { url } = useShownImage(file);
  if (url === undefined) return <FileIcon aria-hidden="true" className="attachment-icon" />;
  return <img className="attachment-icon" src={url} alt="" />;
}
