package expression

import "sync"

// cachedMax bounds each part of a Cache. It has room for all texts of the rules of a Belfry.
const cachedMax = 50_000

// Cache compiles each text once. The zero value is ready, and safe for concurrent use.
type Cache struct {
	conditions compiled[Condition]
	templates  compiled[Template]
	data       compiled[Data]
}

// Condition is NewCondition.
func (c *Cache) Condition(text string) (*Condition, error) {
	return c.conditions.get(text, NewCondition)
}

// Template is NewTemplate.
func (c *Cache) Template(text string) (*Template, error) { return c.templates.get(text, NewTemplate) }

// Data is NewData.
func (c *Cache) Data(data string) (*Data, error) { return c.data.get(data, NewData) }

type compiled[T any] struct {
	mu     sync.Mutex
	byText map[string]*T
}

func (c *compiled[T]) get(text string, compile func(string) (*T, error)) (*T, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.byText[text]; known != nil {
		return known, nil
	}
	made, err := compile(text)
	if err != nil {
		return nil, err
	}
	if c.byText == nil || len(c.byText) >= cachedMax { // most are of rules that have changed since
		c.byText = map[string]*T{}
	}
	c.byText[text] = made
	return made, nil
}
