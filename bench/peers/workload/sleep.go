package workload

import (
	"syscall"
	"time"
)

// SleepUntil avoids Go's timers, which can be late by a millisecond.
func SleepUntil(due time.Time) {
	for left := time.Until(due); left > 0; left = time.Until(due) {
		duration := syscall.NsecToTimespec(left.Nanoseconds())
		_ = syscall.Nanosleep(&duration, nil)
	}
}
