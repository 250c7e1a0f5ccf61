package signature_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/record/signature"
)

func head(parameters string) string {
	return "def execute(current_user, " + parameters + ", **kwargs):\n    pass\n"
}

func body(lines ...string) string {
	return "def execute(current_user: User, **kw):\n    " + strings.Join(lines, "\n    ") + "\n"
}

// A ! follows a required parameter.
var cases = []struct{ name, code, want string }{
	{"annotations", head("a: str, b: int, c: float, d: bool, e: list[str], f: t.Dict[str, int], g: date"), "a!:string b!:integer c!:number d!:boolean e!:array f!:object g!"},
	{"unions", head(`a: Optional[int] = None, b: None | str = None, c: int | str = 1, d: "Union[int, None]" = 2`), "a:integer=None b:string=None c=1 d:integer=2"},
	{"choices", head(`a: Annotated[Literal["x", 'y,z'], f(k=1)], b: Literal[1, "x"]`), "a!:string[x y,z] b!"},
	{"marked as required", head(`a: Annotated[str, "required"] = "", b: Literal["x", "required"] = "x"`), `a!:string b:string="x"[x required]`},
	{"defaults", head(`a="007", b=-1.5, c=True, d=[1, 2], e={}, f=now(), g=[1][0], h=...`), `a:string="007" b:number=-1.5 c:boolean=True d:array=[1, 2] e:object={} f=now() g=[1][0] h=...`},
	{"get and pop", body(`a = kw.get('target_email')`, `b = kw.get(`, `"n", 3,`, `)`, `kw.pop("p"), kw.pop("q", None)`), "target_email n:number=3 p! q=None"},
	{"f-strings", body(`print(f"{{kw['no']}} {kw.get('a'):#x} it's {kw["b"]=}")`, `kw["c"]`), "a b! c!"},
	{"comments and strings", body(`"""kw["a"]`, "\ndef execute(u, b):", `"""  # kw["c"]`, `other.kw["d"], kw["e"]`), "e!"},
	{"conditional reads", body(`if "a" in kw:`, `    kw["a"], kw["b"]`, `x = y or kw["c"]`, `if "d" not in kw: pass`), "a b c d"},
	{"an early return", body(`kw["a"]`, `if done:`, `    return`, `kw["b"]`), "a! b"},
	{"keys that the code sets", body(`kw["a"] = 1`, `kw.setdefault("b", 2)`, `kw["a"], kw["b"], kw["c"] == 1`), "b:number=2 c!"},
	{"merged defaults", body(`kw.update(DEFAULTS)`, `kw["a"]`), "a"},
	{"a decorator", "@inject\ndef execute(u, db, **kw):\n  kw['a']", "db a"},
	{"a decorator's own argument", "@with_db\ndef execute(db, current_user, n: int, **kw): pass", "n:integer"},
	{"another function", body("pass") + "def other(**kw):\n    kw['a']", ""},
	{"one line", `async def execute(u, **kw) -> dict: return kw["a b"]`, "a b!"},
	{"Windows line ends", "def execute(u, **kw):\r\n\r\n\tx = \\\r\nkw['a']\r\n# end\r\n\tkw['b']\r\n", "a! b!"},
	{"a long body", body(strings.Repeat("x = 1\n    ", 25_000), `kw.get("last")`), "last"},
}

func TestParameters(t *testing.T) {
	for _, c := range cases {
		var got []string
		for _, p := range signature.Read(c.code).Fields {
			text := p.Name
			if p.Required {
				text += "!"
			}
			text += strings.TrimSuffix(":"+p.Type, ":") + strings.TrimSuffix("="+p.Default, "=")
			if p.Choices != nil {
				text += fmt.Sprint(*p.Choices)
			}
			got = append(got, text)
		}

		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// The editor asks while a user types, so any part of the code may be missing.
func TestIncompleteCodeIsRead(t *testing.T) {
	for _, c := range cases {
		code := c.code[:min(len(c.code), 200)]
		for from := range len(code) {
			for to := from; to <= len(code); to++ {
				for _, p := range signature.Read(code[:from] + code[to:]).Fields {
					if p.Name == "" {
						t.Fatalf("%q has a parameter without a name", code[:from]+code[to:])
					}
				}
			}
		}
	}
}

func BenchmarkLargestCode(b *testing.B) {
	code := cases[len(cases)-1].code
	for b.Loop() {
		signature.Read(code)
	}
}
