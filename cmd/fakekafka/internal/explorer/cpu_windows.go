package explorer

import "time"

// childrenCPU returns 0, because Windows does not add up the time of child processes.
func childrenCPU() time.Duration { return 0 }
