import { actionsOf } from '../run/click.ts'
import type { Course } from '../run/course.ts'
import { type Click, isOnlyWaiting, type Lesson } from '../run/lesson.ts'
import { Player, SPEEDS } from '../web/player.ts'
import type { Types } from '../world/process.ts'

// The look-ahead has a few milliseconds of each frame. With a clock that stands still, it finishes in every frame.
performance.now = () => 0

const FRAME_MS = 100
const PATIENCE_MS = 40_000

/** Uses the Player as the page does, and knows of the lesson only what its card shows. */
export class Student<T extends Types, L extends Lesson<T>> {
  readonly player: Player<T, L>
  /** The clicks so far, each after its time. */
  readonly clicks: string[] = []

  constructor(course: Course<T, L>, lesson: L, bug: string | null) {
    this.player = new Player(course, lesson)
    this.player.speed.value = SPEEDS[2]
    this.player.restart(bug)
  }

  get now(): number {
    return this.player.run.value.now
  }

  /** The moment that is shown. After a rewind, it is before `now`. */
  get at(): number {
    return Math.floor(this.player.at.value)
  }

  /** The notice on the card. Null if there is none. */
  notice(): string | null {
    this.player.frame(0, false)
    return this.player.whyLost.value ?? (this.player.detour.value && 'a detour')
  }

  /** The click that the card asks for. */
  get asked(): Click | null {
    const { steps, done, seen } = this.player.run.value
    const step = steps[done.length]
    if (step === undefined || isOnlyWaiting(this.player.course, step, seen)) return null
    return step.next?.(seen) ?? null
  }

  /** False: it is not possible now. */
  click(click: Click): boolean {
    const { course, run } = this.player
    const actions = actionsOf(course, run.value.world.recording, this.at, click)
    if (actions === null) return false
    this.clicks.push(`${this.at} ${click}`)
    this.player.act(actions)
    return true
  }

  /** Presses play, and watches until that time or until time stops. */
  watch(until: number): void {
    this.player.playing.value = true
    while (this.now < until && this.player.playing.value)
      this.player.frame(Math.min(FRAME_MS, until - this.now), false)
  }

  /**
   * Follows the card until `steps` are done, or until it shows a notice. While time passes, each click takes
   * `clickMs()`. `choose` may replace a click by another one that the card allows.
   */
  follow(
    clickMs: () => number,
    steps = this.player.run.value.steps.length,
    choose = (click: Click): Click => click,
  ): string {
    let [dueAt, activeAt]: [number | null, number] = [null, this.now]
    while (this.player.run.value.done.length < steps) {
      const notice = this.notice()
      if (notice !== null) return `notice at ${this.now}: ${notice}`
      if (this.now > activeAt + PATIENCE_MS || this.clicks.length > 50) return 'no end'
      const click = this.asked
      dueAt = click === null ? null : (dueAt ?? this.now + clickMs())
      const isDue = dueAt !== null && (this.now >= dueAt || !this.player.playing.value)
      if (click !== null && isDue && this.click(choose(click))) [dueAt, activeAt] = [null, this.now]
      else this.watch(Math.min(this.now + FRAME_MS, isDue ? Infinity : (dueAt ?? Infinity)))
    }
    return 'done'
  }
}
