/** One version of the site. This is a stored format, which the service workers of later releases read. */
interface Build {
  name: string;
  /** The digest of each file of the offline copy, by its path. The front page is `./`, and release 0.6 has no digests. */
  files: Record<string, string | null>;
}

/** The build of this service worker, which xtask/src/build/offline.rs writes before its code. */
declare const currentBuild: Build;
