declare module '*.css'

declare module '*.png' {
  /** Relative to the script. */
  const url: string
  export default url
}
