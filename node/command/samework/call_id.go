package samework

import "fmt"

// CallID is the same for equal calls in all runs of one caller's work, whose UUID it takes. mark stands for the call's data, and
// rank counts the step's earlier calls with that mark. The index would not do, since a rerun may get a shorter list.
// Other services store the work.UUID of the result, so no release may change this function.
func CallID(caller, step, target, mark string, rank int) string {
	return fmt.Sprintf("%s/%s/%s/%d/%s", caller, target, mark, rank, step)
}
