import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describe, it } from 'node:test';
import { gzipSync } from 'node:zlib';
import { Adapter } from '../../../src/agent/database/dumps/adaptSql';
import { readSql } from '../../../src/agent/database/dumps/dumpFile';
import { splitSql } from '../../../src/agent/database/dumps/splitSql';
import { isBackupDue } from '../../../src/agent/backups/schedule';
import { parseBucketUrl } from '../../../src/core/model/data/backups';

function adapt(file: string | Buffer, chunkBytes = 65_536, adapter = new Adapter()): Promise<string> {
  const bytes = Buffer.from(file);
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, i) =>
    bytes.subarray(i * chunkBytes, (i + 1) * chunkBytes),
  );
  return text(adapter.adapt(splitSql(readSql(Readable.from(chunks), new AbortController().signal, adapter.saved))));
}

describe('A dump file', () => {
  const KEPT = `-- ${'a long comment '.repeat(300)}
CREATE TABLE "a;GRANT x" (owner text, price$a$ int); /* a /* nested */ ;GRANT x; */
INSERT INTO t VALUES ('à;GRANT x;\\', E'\\';GRANT x;'';GRANT x;', $q$ $$;GRANT x; $q$) -- it's
;
ALTER TABLE t RENAME COLUMN owner TO author;
COPY t (a) FROM stdin;
GRANT x; it's
\\\\.
\\N
\\.
COPY empty FROM stdin;
\\.
DROP TABLE t;
`;

  it('loses only what belongs to the old server, however it is encoded and wherever its chunks end', async () => {
    const file = `\\restrict key\nDROP TABLE t;\n${KEPT}alter table t\n  owner to "an ""owner";\nGRANT x;`;
    const fromWindows = `\ufeff${file.replaceAll('\n', '\r\n')}`;
    for (const form of [file, fromWindows, Buffer.from(fromWindows, 'utf16le'), gzipSync(file)])
      for (const chunkBytes of [1, 3, 7, 65_536])
        assert.equal(
          (await adapt(form, chunkBytes)).replaceAll(/CALL deis_restore\.\w+\(.*?\);/g, ''),
          `\n\n${KEPT}\n\n\n`,
        );
  });

  const naming = (encoding: string, rows: string): string =>
    `SET client_encoding = '${encoding}';\r\nCREATE TABLE t (a text);\r\nCOPY t FROM stdin;\r\n${rows}\r\n\\.\r\n`;
  const asUnicode = (file: string): Buffer[] => {
    const little = Buffer.from(`\ufeff${file}`, 'utf16le');
    return [little, Buffer.from(little).swap16(), Buffer.from(`\ufeff${file}`)];
  };
  async function findDamage(file: Buffer): Promise<string> {
    const adapter = new Adapter();
    await adapt(file, 65_536, adapter);
    return adapter.saved.findDamage().join();
  }

  it('that was saved as Unicode loses the encoding that it names, and no other does', async () => {
    for (const encoding of ['WIN1252', 'LATIN1', 'WIN1251', 'SJIS'])
      for (const file of asUnicode(naming(encoding, 'Köln'))) assert.match(await adapt(file), /^\n[^]*\nKöln\n/);
    assert.match(await adapt(Buffer.from(naming('WIN1252', 'Köln'), 'latin1')), /^SET client_encoding = 'WIN1252'/);
  });

  it('is called damaged if a code page has garbled its letters', async () => {
    const garbled = [
      'K├╢ln',
      'K├Âln',
      'KÃ¶ln',
      'K÷ln',
      'Mⁿller',
      'cafÚ',
      'Stra▀e',
      'K\ufffdln',
      'itΓÇÖs',
      '╨£╨╕╤Ç',
      'µ¥▒Σ║¼',
    ];
    for (const word of garbled)
      for (const file of asUnicode(naming('UTF8', word))) assert.match(await findDamage(file), /has damaged/, word);
    // PowerShell 7 writes UTF-8 without a mark.
    for (const file of [naming('UTF8', 'K├╢ln'), naming('WIN1252', 'Köln')])
      assert.match(await findDamage(Buffer.from(file)), /has damaged/);

    const sound = [
      'Köln',
      'SÃO JOÃO',
      'it’s 25 °C, 3 m²',
      'Привет',
      '東京タワー',
      '├── src',
      '😀',
      'Köln Zoë café K├╢ln',
    ];
    for (const words of sound)
      for (const file of asUnicode(naming('WIN1252', words))) assert.equal(await findDamage(file), '', words);
    assert.equal(await findDamage(Buffer.from(naming('WIN1252', 'Köln'), 'latin1')), '');
    assert.equal(await findDamage(Buffer.from(naming('UTF8', 'K├╢ln').replaceAll('\r', ''))), '');
  });

  it('is refused with its cause', async () => {
    for (const [file, message] of [
      ['', /creates no tables/],
      ['INSERT INTO t VALUES (1);', /creates no tables.*cat schema\.sql data\.sql/],
      ['PK\x03\x04', /not with gzip/],
      ['-- MySQL dump 10.13\n', /not from PostgreSQL/],
      ['--\n-- PostgreSQL database cluster dump\n', /pg_dumpall/],
      ['\\connect a\n\\connect b\n', /several databases/],
      [Buffer.from('\ufeffPGDMP', 'utf16le'), /saved as text/],
      ['\ufeffPGDMP', /saved as text/],
      [Buffer.from('SELECT 1;', 'utf16le'), /UTF-16 without a byte-order mark/],
      ['PGDMP\x01\x10\0\x04\x08\x03', /one part of a dump that is a folder/],
      ['1\tone\n\\.\n\n\n', /one part of a dump that is a folder/],
      ['--\n-- NOTE:\n--\n-- File paths need to be edited. Search for $$PATH$$ and\n', /one part of a dump/],
      [`${KEPT}\\! date\n`, /psql command \\!/],
      [`${KEPT}\0\0`, /NUL bytes/],
      [`${KEPT}DELETE FROM t`, /incomplete/],
      [`SELECT '${'x'.repeat(17e6)}';`, /longer than 16 MB/],
    ] as const)
      await assert.rejects(adapt(file), { message });
  });
});

describe('Backups', () => {
  it('are due after an hour, ten minutes after a failed attempt, and after a wrong clock', () => {
    const due = (last: number, tried: number) => isBackupDue({ lastAt: -last * 60_000, triedAt: -tried * 60_000 }, 0);
    assert.deepEqual(
      [due(59, 59), due(60, 60), due(69, 9), due(70, 10), due(-1e4, -1e4)],
      [false, true, false, true, true],
    );
  });

  it("take a bucket's address in its usual forms", () => {
    for (const [given, url] of [
      [' https://my-data.fra1.digitaloceanspaces.com/ ', 'https://fra1.digitaloceanspaces.com/my-data'],
      ['my.data.s3.eu-west-1.amazonaws.com/shop', 'https://s3.eu-west-1.amazonaws.com/my.data/shop'],
      ['s3://data/shop/', 'https://s3.amazonaws.com/data/shop'],
      ['s3:http://192.0.2.1:9000/data', 'http://192.0.2.1:9000/data'],
      ['https://fra1.digitaloceanspaces.com'],
      ['https://key:secret@example.com/data'],
      ['sftp://example.com/data'],
      ['data'],
    ] as const)
      assert.equal(parseBucketUrl(given), url);
  });
});
