import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { temporaryFolder } from '../../test/support/leftovers.ts'
import type { commitCourse } from '../commit/course.ts'
import type { raftCourse } from '../raft/course.ts'
import type { replicatedCourse } from '../replicated/course.ts'

interface Courses {
  readonly raft: ReturnType<typeof raftCourse>
  readonly commit: ReturnType<typeof commitCourse>
  readonly replicated: ReturnType<typeof replicatedCourse>
}

/** The exports of `lab/web/cores.ts`, as the build of the page bundles them. Only these have the rules' switches. */
export async function bundledCourses(): Promise<Courses> {
  const script = join(import.meta.dirname, '../../../scripts/web.mjs')
  const { bundleCores } = await import(pathToFileURL(script).href)
  return import(pathToFileURL(await bundleCores(temporaryFolder('lab-bundle-'))).href)
}
