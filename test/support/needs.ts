// For the option `skip` of a test that needs something that not every system has.

export const needsShell =
  process.platform === 'win32' && 'this needs a Unix shell, and signals between processes'
export const needsLinux = process.platform !== 'linux' && 'this needs /dev/full or /proc of Linux'
