/**
 * The classes and functions that can print what they do, for `npm run repro -- ID`. Each has its module, its name, and
 * the file in `narrators` that adds the printing.
 */
export const narrators: Readonly<Record<string, { readonly name: string; readonly file: string }>> =
  {
    'common/disk/data-directory.ts': { name: 'openDataDirectory', file: 'calls' },
    'common/record-log/test/memory-disk.ts': { name: 'MemoryDisk', file: 'calls' },
    'music-raft/queue/queue.ts': { name: 'QueueMachine', file: 'calls' },
    'music-raft/raft/node.ts': { name: 'RaftNode', file: 'raft' },
    'music-raft/server/config.ts': { name: 'readRaftConfig', file: 'calls' },
    'music-raft/shell/storage/raft-storage.ts': { name: 'RaftStorage', file: 'calls' },
    'music-raft/shell/peers/membership-check.ts': { name: 'checkMembership', file: 'calls' },
    'picture-2pc/shell/picture-name.ts': { name: 'pictureName', file: 'calls' },
    'music-raft/shell/requests/pending-requests.ts': { name: 'PendingRequests', file: 'calls' },
    'picture-2pc/protocol/coordinator.ts': { name: 'Coordinator', file: 'core' },
    'picture-2pc/protocol/participant.ts': { name: 'Participant', file: 'core' },
    'picture-2pc/shell/effect-loop.ts': { name: 'EffectLoop', file: 'calls' },
  }
