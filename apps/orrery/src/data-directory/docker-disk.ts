/** The name in messages of the disk that holds a cluster of `--driver docker`. */
export const dockerDisk = "the Docker engine's disk (see docker system df)";
