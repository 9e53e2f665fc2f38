import { defineMachine } from 'votelab/raft'

/** A queue of jobs. A claim ends at the time `until`. Each claim gets a higher fencing number than all earlier claims. */
export const machine = defineMachine({
  name: 'jobs',
  initial: () => ({ counter: 0, jobs: new Map() }),
  commands: {
    add(state, task) {
      const id = ++state.counter
      state.jobs.set(id, { id, task, fence: 0, until: 0 })
      return id
    },
    claim(state, { now, leaseMs }) {
      for (const job of state.jobs.values()) {
        if (job.until > now) continue
        return Object.assign(job, { fence: ++state.counter, until: now + leaseMs })
      }
    },
    /** Returns false if another worker has claimed the job in the meantime. */
    finish: ({ jobs }, { id, fence }) => jobs.get(id)?.fence === fence && jobs.delete(id),
  },
  *save({ counter, jobs }) {
    yield counter
    yield* jobs.values()
  },
  load: ([counter, ...jobs]) => ({ counter, jobs: new Map(jobs.map((job) => [job.id, job])) }),
})
