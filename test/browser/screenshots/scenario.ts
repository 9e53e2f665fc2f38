import type { Browser } from 'playwright-core'
import type { Tab } from '../tab.ts'

export interface Studio {
  readonly browser: Browser
  /** Where the pictures are saved. */
  readonly folder: string
  /** Call it before anything happens, so that the page gets all events. */
  open(url: string, colors?: 'light' | 'dark'): Promise<Tab>
  /** Saves a picture of the page as `NAME.png`. */
  shoot(tab: Tab, name: string): Promise<void>
}

/** Prepares a cluster so that there is something to see. */
export type Scenario = (studio: Studio) => Promise<void>
