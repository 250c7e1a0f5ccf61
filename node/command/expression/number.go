package expression

import (
	"errors"
	"math"
	"math/big"
	"strconv"
	"strings"

	"github.com/expr-lang/expr/vm/runtime"
)

const (
	// exactMax is where a float64 begins to lose digits of whole numbers.
	exactMax = 1 << 53
	// plainMax is where JSON begins to write a float64 with an exponent.
	plainMax = 1e21
	// floatTextMax bounds the text of a float that number reads exactly, in bytes, as that is slow for long ones.
	floatTextMax = 40
)

var errDigits = errors.New("a number is too large to keep all its digits: let the function compare or calculate it")

// digits is a number that fits neither an int nor a float64. Templates pass it on, and arithmetic refuses it.
type digits struct{ text string }

// MarshalJSON implements json.Marshaler.
func (d digits) MarshalJSON() ([]byte, error) { return []byte(d.text), nil }

// number reads a number of JSON as an int, a float64 or digits.
func number(text string) any {
	if whole, err := strconv.Atoi(text); err == nil {
		return whole
	}
	fraction, err := strconv.ParseFloat(text, 64)
	if err != nil || !strings.ContainsAny(text, ".eE") {
		return digits{text}
	}
	if rounded(fraction) && len(text) <= floatTextMax { // an id that ends with .0
		if exact, _ := new(big.Rat).SetString(text); exact.IsInt() {
			return number(exact.Num().String())
		}
	}
	return fraction
}

// long says that a float64 has lost digits of the number of JSON that it was read from.
func long(text string, value any) bool {
	significant := func(text string) string {
		mantissa, _, _ := strings.Cut(strings.ToLower(text), "e")
		return strings.Trim(strings.Replace(mantissa, ".", "", 1), "-0")
	}
	f, is := value.(float64)
	return is && significant(text) != significant(strconv.FormatFloat(f, 'e', -1, 64))
}

// rounded says that a value is written like a whole number, but its last digits may be wrong.
func rounded(value any) bool {
	f, _ := value.(float64)
	return math.Abs(f) >= exactMax && math.Abs(f) < plainMax
}

// large says that a value is a whole number that may lose digits as a float64.
func large(value any) bool {
	n, _ := value.(int)
	return n >= exactMax || n <= -exactMax
}

// beside returns a float without a fraction as an int, if the other operand is large.
func beside(value, other any) any {
	if f, ok := value.(float64); ok && large(other) && f == math.Trunc(f) && math.Abs(f) < math.MaxInt64 {
		return int(f)
	}
	return value
}

// calculate takes an operator and two values. Unlike the library, it neither rounds whole numbers nor lets them overflow.
func calculate(args ...any) (any, error) {
	operator, a, b := args[0].(string), beside(args[1], args[2]), beside(args[2], args[1])
	_, aIsWithheld := a.(withheld)
	_, bIsWithheld := b.(withheld)
	if aIsWithheld || bIsWithheld { // only + passes them
		return addWithheld(a, b)
	}

	result := operate(operator, a, b)
	x, xWhole := a.(int)
	y, yWhole := b.(int)
	if !xWhole || !yWhole {
		return result, nil
	}
	switch n, whole := result.(int); {
	case whole && int(int32(x)) == x && int(int32(y)) == y: // it cannot overflow
	case whole && math.Abs(operate(operator, float64(x), float64(y)).(float64)-float64(n)) > exactMax:
		return nil, errDigits
	case operator == "/" && rounded(result):
		return x / y, nil
	case operator == "/" && large(x) && y != 0:
		return float64(x/y) + float64(x%y)/float64(y), nil
	case rounded(result): // a power
		return number(new(big.Int).Exp(big.NewInt(int64(x)), big.NewInt(int64(y)), nil).String()), nil
	}
	return result, nil
}

// operate panics for values of the wrong type. The library makes an error of that.
func operate(operator string, a, b any) any {
	switch operator {
	case "+":
		return runtime.Add(a, b)
	case "-":
		return runtime.Subtract(a, b)
	case "*":
		return runtime.Multiply(a, b)
	case "/":
		return runtime.Divide(a, b)
	}
	return runtime.Exponent(a, b)
}

// sum adds the elements of a list that map has made.
func sum(args ...any) (total any, err error) {
	total = 0
	for _, element := range args[0].([]any) {
		if total, err = calculate("+", total, element); err != nil {
			break
		}
	}
	return total, err
}
