package exec

import "testing"

func TestBaseSlotsStayAutomatic(t *testing.T) {
	c := Config{Name: "one", BaseSlots: 2}.WithDefaults().WithDefaults()

	if err := c.Validate(); err != nil || c.Slots != 2 || !c.automatic() {
		t.Errorf("got %d slots (automatic: %t) and the error %v, want 2 automatic ones", c.Slots, c.automatic(), err)
	}
}
