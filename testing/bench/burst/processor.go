package main

import (
	"fmt"
	"os"
	"time"
)

// tick is the unit of /proc/stat.
const tick = 10 * time.Millisecond

// processorTime returns how long the machine's processors have worked. It includes this process, which runs River's jobs.
func processorTime() (time.Duration, error) {
	stat, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, err
	}

	var user, nice, system, idle, waiting, interrupts, softInterrupts int64
	_, err = fmt.Sscanf(string(stat), "cpu %d %d %d %d %d %d %d", &user, &nice, &system, &idle, &waiting, &interrupts, &softInterrupts)
	if err != nil {
		return 0, fmt.Errorf("read /proc/stat: %w", err)
	}
	return time.Duration(user+nice+system+interrupts+softInterrupts) * tick, nil
}
