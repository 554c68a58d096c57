/**
 * s3fs lets only root and a file's owner change its mode or owner, and no option turns that check off. Many programs that copy a file
 * fail with it, and Node then deletes the target. So s3fs is started with a library whose two functions replace those of libfuse, and
 * report success. A node has no compiler, so the library is put together here. In C it would be:
 *
 *     int fuse_fs_chmod() { return 0; }
 *     int fuse_fs_chown() { return 0; }
 */
const NAMES = ['fuse_fs_chmod', 'fuse_fs_chown'];

/** ELF's number for each processor, and its instructions for "return 0". */
const PROCESSORS: Readonly<Record<string, { machine: number; code: string }>> = {
  // xor eax, eax; ret
  x64: { machine: 62, code: '31c0c3' },
  // mov w0, #0; ret
  arm64: { machine: 183, code: '00008052c0035fd6' },
};

/** Where the parts begin, in the file and in memory. */
const AT = { segments: 64, dynamic: 256, hash: 384, symbols: 512, names: 640, code: 768, end: 1024 };

/** The numbers in little-endian order. Each digit of `sizes` gives the bytes of one. */
const pack = (sizes: string, ...numbers: number[]): number[] =>
  numbers.flatMap((number, index) =>
    Array.from({ length: Number(sizes[index]) }, (_, byte) => Math.floor(number / 256 ** byte) % 256),
  );

/** A shared object as elf(5) describes it. Undefined for another processor. */
export function buildNoModes(processor: string = process.arch): Buffer | undefined {
  const { machine, code } = PROCESSORS[processor] ?? {};
  if (machine === undefined || code === undefined) return undefined;
  const names = `\0${NAMES.join('\0')}\0`;
  const segment = (type: number, flags: number, at: number, bytes: number, alignment: number): number[] =>
    pack('44888888', type, flags, at, at, at, bytes, bytes, alignment);
  const file = Buffer.alloc(AT.end);
  // The header: 64 bits, little-endian, ET_DYN, three segments and no sections.
  file.write('\x7fELF\x02\x01\x01', 'latin1');
  file.set(pack('2248884222', 3, machine, 1, 0, AT.segments, 0, 0, 64, 56, 3), 16);
  // PT_LOAD to read and run, PT_DYNAMIC to read, and PT_GNU_STACK, without which the stack would be executable.
  file.set(
    [segment(1, 5, 0, AT.end, 2 ** 16), segment(2, 4, AT.dynamic, 96, 8), segment(0x6474e551, 6, 0, 0, 16)].flat(),
    AT.segments,
  );
  // DT_HASH, DT_STRTAB, DT_SYMTAB, DT_STRSZ and DT_SYMENT.
  file.set(pack('8888888888', 4, AT.hash, 5, AT.names, 6, AT.symbols, 10, names.length, 11, 24), AT.dynamic);
  // The hash table has one bucket, which leads to symbol 1 and then to symbol 2.
  file.set(pack('444444', 1, 3, 1, 0, 2, 0), AT.hash);
  // Symbol 0 is empty. The others are global functions with the same code.
  file.set(
    NAMES.flatMap((name) => pack('411288', names.indexOf(name), 0x12, 0, 1, AT.code, code.length / 2)),
    AT.symbols + 24,
  );
  file.write(names, AT.names);
  file.write(code, AT.code, 'hex');
  return file;
}
