import type { Exercise, Mixture } from '../exercise.ts'
import { RaftJudge } from './judge.ts'
import { commits, elects, electsDespiteOutdatedNode, healed, keepsLeader } from './progress.ts'

/** Two nodes take the leadership from each other again and again, as in Figure 8. */
const RIVALS: Partial<Mixture> = {
  rivals: 2,
  strike: 0.7,
  partition: 0.02,
  earlyTimer: 0.01,
  lose: 0,
  stale: 0,
  echo: 0.8,
}
/** Elections overlap. */
const HASTY: Partial<Mixture> = {
  rivals: 2,
  strike: 0,
  partition: 0,
  earlyTimer: 0.2,
  reorder: 1,
  stale: 0,
  duplicate: 0,
  crash: 0.5,
}

export const raft: Exercise<RaftJudge> = {
  handlers: ['onMessage', 'onTimer', 'onCommand', 'state'],
  paper: 'Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm"',
  ids: ['n1', 'n2', 'n3', 'n4', 'n5'],
  sizes: [3, 3, 3, 3, 5],
  longestWaitMs: 10_000,
  createJudge: (cluster) => new RaftJudge(cluster),
  stages: [
    {
      name: 'elect a leader and keep it',
      runs: 10,
      steps: 0,
      features: [],
      isAboutEnd: true,
      end: healed(keepsLeader),
    },
    {
      name: 'elections with lost, late and doubled messages',
      runs: 500,
      steps: 60,
      features: ['late messages'],
      mixtures: [{}, { ...HASTY, rivals: 5, duplicate: 0.8, crash: 0 }],
      end: healed(elects),
    },
    {
      name: 'replicate a command',
      runs: 10,
      steps: 0,
      features: [],
      isAboutEnd: true,
      end: healed(commits),
    },
    {
      name: 'partitions and lost messages',
      runs: 1000,
      steps: 120,
      features: ['requests'],
      end: healed(commits),
    },
    {
      name: 'late and doubled messages',
      runs: 1000,
      steps: 120,
      features: ['requests', 'late messages'],
      end: healed(commits),
    },
    {
      name: 'five nodes, two rivals',
      runs: 1000,
      steps: 150,
      size: 5,
      features: ['requests', 'late messages'],
      mixtures: [RIVALS],
      end: healed(commits),
    },
    {
      name: 'crashes in elections',
      runs: 4000,
      steps: 25,
      size: 3,
      features: ['late messages', 'crashes'],
      mixtures: [
        { ...HASTY, rivals: 3, stale: 0.1 },
        { ...HASTY, keepsRivalsApart: true, earlyTimer: 0.1, lose: 0 },
      ],
      end: healed(elects),
    },
    {
      name: 'crashes, also between persist and send',
      runs: 1000,
      steps: 80,
      features: ['requests', 'late messages', 'crashes'],
      end: healed(commits),
    },
    // Only safety is checked here: a solution that is made for odd sizes may ask too much of four nodes.
    {
      name: 'four nodes, of which two are no majority',
      runs: 400,
      steps: 50,
      size: 4,
      features: ['requests', 'late messages'],
      mixtures: [{}, { ...HASTY, crash: 0 }],
    },
    {
      name: 'one node is cut off for minutes',
      runs: 6,
      steps: 40,
      size: 3,
      features: ['requests'],
      isAboutEnd: true,
      end(calm) {
        calm.cutOff(2)
        healed(commits)(calm)
      },
    },
    {
      name: 'election timers as in Figure 2',
      runs: 40,
      steps: 0,
      features: [],
      isAboutEnd: true,
      end: electsDespiteOutdatedNode,
    },
  ],
}
