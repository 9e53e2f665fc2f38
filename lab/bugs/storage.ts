import { edit, killedBy, type Mutation } from './mutation.ts'

const log = 'common/record-log'
const replay = `${log}/replay.ts`
const recovery = `${log}/recovery.ts`
const crash = 'common/record-log/record-log.crash.test.ts'
const damage = 'common/record-log/record-log.damage.ci.test.ts'
const durableFile = 'common/disk/durable-file.ts'

/** Known bugs of the files: how they are written, and how they are read after a crash. */
export const storage: readonly Mutation[] = [
  {
    id: 'S1-fsync-skipped',
    story: 'Writes are acknowledged without fsync, and a power cut loses them.',
    rule: 'Writes are acknowledged only after fsync.',
    edits: [
      edit(
        `${log}/segment.ts`,
        "return await fs.open(path, 'forced');",
        "return await fs.open(path, 'unforced');",
      ),
    ],
    killer: killedBy(
      crash,
      'RecordLog: acknowledged records survive a power cut at any step of opening',
      /CorruptLog|ERR_ASSERTION/,
    ),
  },
  {
    id: 'S1-file-not-forced',
    story: 'A file gets its name before its bytes are on disk, and is empty after a power cut.',
    rule: 'Write, fsync, and only then rename.',
    edits: [
      edit(
        durableFile,
        'await guarded(() => fs.sync(fd)); await guarded(() => fs.close(fd));',
        'await guarded(() => fs.close(fd));',
      ),
    ],
    killer: killedBy('common/disk/durable-file.test.ts', 'a power cut at every step'),
  },
  {
    id: 'S10-directory-not-forced',
    story: 'The folder is not fsynced after a rename, and the old vote is back after a power cut.',
    rule: 'After a rename the directory is fsynced.',
    edits: [edit(durableFile, 'await fs.sync(directory).catch(', 'await Promise.resolve().catch(')],
    killer: killedBy(
      'common/disk/durable-file.test.ts',
      'a completed replaceFile survives a power cut',
    ),
  },
  {
    id: 'S2-checksum-not-checked',
    story: 'A record with a flipped bit is read as if it were sound.',
    rule: 'Every batch has a checksum, and one that does not match is never used.',
    edits: [
      edit(
        `${log}/frame.ts`,
        'return crc32c(segment.subarray(start, start + header.length), key.salt) === header.bodyChecksum;',
        'return start > 0;',
      ),
    ],
    killer: killedBy(damage, 'with any byte changed'),
  },
  {
    id: 'S3-torn-tail-refused',
    story: 'A power cut in the middle of a write leaves a log that refuses to open.',
    rule: 'A record that was written only in part was never acknowledged, and is removed.',
    edits: [
      edit(
        recovery,
        "if (isZero(bytes, trailerEnd - 1, capacity)) return 'torn'; // 4a if (hasZeroSector(bytes, position, trailerEnd)) return 'torn';",
        '',
      ),
    ],
    killer: killedBy(
      crash,
      'RecordLog: acknowledged records survive a power cut at any step of opening',
      /CorruptLog/,
    ),
  },
  {
    id: 'S4-torn-tail-left',
    story:
      'A record that was written only in part is skipped but not removed, and the next start loses what was written after it.',
    rule: 'A record that was written only in part is removed from the disk before anything is written after it.',
    edits: [edit(replay, "if (scan.ending === 'torn') bytes.fill(0, scan.end);", '')],
    killer: killedBy(damage, 'crashed log is zeroed from any byte', /CorruptLog/),
  },
  {
    id: 'S19-cache-believed',
    story:
      'After a failed write the next process reads the record from the cache of the system, though it is not on disk. A power cut loses it.',
    rule: 'Every start writes the last records again and calls fsync.',
    edits: [edit(replay, 'at < bytes.byteLength; at += WRITE_STEP_BYTES', 'at < 0; at += 1')],
    killer: killedBy(crash, 'power cut, when the cache still holds', /CorruptLog/),
  },
  {
    id: 'S4-gap-accepted',
    story: 'A log whose middle is missing is read as if it were whole.',
    rule: 'The files of the log follow each other without a gap, and each but the last has an end mark.',
    edits: [
      edit(replay, "if (ending !== 'sealed' && !(isLast && isEmpty)) {", 'if (false) {'),
      edit(replay, 'if (header.firstSequence !== nextSequence) {', 'if (false) {'),
    ],
    killer: killedBy(damage, 'RecordLog: if an earlier segment is truncated at any byte'),
  },
  {
    id: 'S5-rot-taken-for-torn',
    story:
      'A damaged record at the end is removed as if it had been written only in part, and acknowledged data is lost.',
    rule: 'If a complete record is damaged, the node does not start.',
    edits: [
      edit(
        recovery,
        "throw new CorruptLog(file, position, 'the checksum of a completely written batch is wrong');",
        "return 'torn';",
      ),
    ],
    killer: killedBy(damage, 'with any byte changed'),
  },
  {
    id: 'S6-write-after-failed-fsync',
    story: 'After a failed write the log goes on as if nothing had happened.',
    rule: 'After a failed write all later calls fail too.',
    edits: [edit('common/record-log/record-log.ts', 'if (this.#failure) throw this.#failure;', '')],
    killer: killedBy(crash, 'after one EIO while a batch is written'),
  },
  {
    id: 'S7-short-write-accepted',
    story: 'The system writes half of a batch, and all of it is acknowledged.',
    rule: 'If the system writes only a part, the rest is written next, or the call fails.',
    edits: [edit('common/disk/file-system.ts', 'done += written;', 'done = bytes.byteLength;')],
    killer: killedBy(crash, 'RecordLog: if the OS writes only part of a buffer'),
  },
  {
    id: 'S16-two-histories',
    story: 'After a crash the log continues a snapshot that it does not belong to.',
    rule: 'A log that does not agree with the snapshot is removed at the start.',
    edits: [
      edit(
        'music-raft/raft/state.ts',
        'if (agrees && first !== undefined) {',
        'if (first !== undefined) {',
      ),
      edit('music-raft/raft/state.ts', 'if (!agrees)', 'if (false)'),
    ],
    killer: killedBy(
      'music-raft/raft/test/snapshots.test.ts',
      'after a crash between saving a snapshot and resetting the log',
    ),
  },
  {
    id: 'P12-two-processes-one-disk',
    story: 'Two processes write to the same data directory.',
    rule: 'The directory is locked while the process runs.',
    edits: [edit('common/disk/data-directory.ts', 'if (!tryLock(file.fd)) {', 'if (false) {')],
    killer: killedBy(
      'common/disk/data-directory.test.ts',
      'openDataDirectory fails if the same process already has the directory open',
    ),
  },
]
