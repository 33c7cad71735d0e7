// Writes small archives, with only the fields that a reader needs.
import { crc32, deflateRawSync } from 'node:zlib';

/** The blocks of one file in a tar archive. */
export function tarEntry(name: string, content: Buffer, size = content.length): Buffer {
  const header = Buffer.alloc(512);
  for (const [at, text] of [[0, name], [100, '644'], [124, size.toString(8)], [156, '0'], [257, 'ustar']] as const) header.write(text, at);
  return Buffer.concat([header, content, Buffer.alloc(-content.length & 511)]);
}

export const tar = (...entries: Buffer[]) => Buffer.concat([...entries, Buffer.alloc(1024)]);

/** A zip archive whose files all have the same content. It does not say how their names are encoded. */
export function zip(names: (string | Buffer)[], content: string): Buffer {
  const [local, end, data] = [Buffer.alloc(30), Buffer.alloc(22), deflateRawSync(content)];
  local.writeUInt32LE(0x04034b50);
  const directory = names.flatMap((text) => {
    const [central, name] = [Buffer.alloc(46), Buffer.from(text)];
    for (const [at, value] of [[0, 0x02014b50], [10, 8], [16, crc32(content)], [20, data.length], [28, name.length]]) central.writeUInt32LE(value, at);
    return [central, name];
  });
  for (const [at, value] of [[0, 0x06054b50], [10, names.length], [16, local.length + data.length]]) end.writeUInt32LE(value, at);
  return Buffer.concat([local, data, ...directory, end]);
}
