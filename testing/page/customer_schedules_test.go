package page_test

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestTheSchedulesOfOneCustomerArePausedAndDeleted(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for key, customer := range map[string]int{"customer/4/digest": 4, "customer/4/sync": 4, "customer/42/digest": 42} {
		must(c.Triggers().Create(patient(t), api.TriggerInput{
			Key: &key, CronSchedule: new("0 0 29 2 *"), Function: &api.RefInput{IDOrName: "greets"}, Data: fmt.Appendf(nil, `{"customer":%d}`, customer),
		}))(t)
	}

	u := visit(t, p, "/schedules")
	u.sees("customer/42/digest")
	u.fill("Key, or customer/42/*", "customer/4/*")
	u.sees("2 schedules")
	u.screenshot("one customer")
	u.click("Pause all that match…")
	u.sees("Pause 2 active schedules?")
	u.setColorScheme("dark")
	u.screenshot("pause one customer")
	u.press("Enter")
	u.hears("2 schedules are paused")

	u.fill("Key, or customer/42/*", "customer/*")
	u.sees("3 schedules")
	u.fill("Name, time, paused, failing…", "customer=42")
	u.sees("1 schedule")
	u.screenshot("by data")
	u.click("Delete all that match…")
	u.sees("Delete 1 schedule?")
	u.press("Ctrl Enter")
	u.hears("1 schedule is deleted")

	left := must(c.Triggers().List(patient(t), api.TriggerList{}))(t).Records
	if len(left) != 2 || left[0].Active || left[1].Active {
		t.Errorf("the schedules are %v, want the two paused ones of customer 4", left)
	}
}

func TestSchedulesWithOneNameAreToldApartByTheirKeys(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	for key, isActive := range map[string]bool{"customer/4/digest": true, "customer/42/digest": false} {
		must(c.Triggers().Create(patient(t), api.TriggerInput{
			Key: &key, Active: &isActive, CronSchedule: new("0 0 29 2 *"), Function: &api.RefInput{IDOrName: "greets"},
		}))(t)
	}

	u := visit(t, p, "/")
	u.sees("greets customer/4/digest")    // in the chart
	u.sees("greets (customer/42/digest)") // among those that need attention

	u.press("/")
	u.fill("A name, a key, an id, an argument, a page or a topic", "customer/4/")
	u.sees("greets (customer/4/digest)")
	u.press("Enter")
	u.sees("Ledger")

	u.click("greets")
	u.sees("What uses it")
	u.sees("greets (customer/42/digest)")
}
