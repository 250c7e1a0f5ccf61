# The linters that Belfry listens to, each with its reason. What is not named
# here is off. What only this repository wants is a test in testing/arch.
version: "2"

run:
  timeout: 80m # in make check it gets only the processor time that the tests leave

linters:
  default: none
  enable:
    - errcheck # an error that nobody looks at is a lie to the caller
    - govet # what the compiler could have said
    - staticcheck # bugs, and calls that are deprecated
    - unused # code that nobody calls cannot be right
    - ineffassign # an assignment without effect is a thought not finished
    - errorlint # wrapped errors are compared with errors.Is and errors.As
    - exhaustive # a switch over states names them all: a new state must be met everywhere
    - bodyclose # an open body keeps its connection
    - containedctx # a context is an argument and never stored
    - depguard # libraries stay where they belong
    - funlen # a function is read at one go
    - nolintlint # an exception names its linter and its reason
    - revive # the few rules below
    - sloglint # constant messages, attributes in snake_case
    - unconvert # a conversion that changes nothing hides one that does

  settings:
    depguard:
      rules:
        command-line:
          files: ["$all", "!**/cli/**"]
          deny:
            - pkg: github.com/urfave/cli
              desc: only cli knows how commands are typed
        calendars:
          files: ["$all", "!**/node/web/ical/**"]
          deny:
            - pkg: github.com/arran4/golang-ical
              desc: only node/web/ical reads iCalendar files
            - pkg: github.com/teambition/rrule-go
              desc: only node/web/ical reads iCalendar files
        consensus:
          files: ["$all", "!**/node/cluster/membership/**", "!**/node/cluster/boltfile/*_test.go"]
          deny:
            - pkg: github.com/hashicorp/raft
              desc: only node/cluster/membership knows Raft
        products:
          files: ["$all", "!$test", "!**/testing/**"]
          deny:
            - pkg: testing
              desc: test libraries are no part of the program
            - pkg: pgregory.net/rapid
              desc: test libraries are no part of the program
        logging:
          files: ["$all"]
          deny:
            - pkg: log$
              desc: log/slog, and an injected logger
            - pkg: io/ioutil
              desc: deprecated, use io or os
    exhaustive:
      default-signifies-exhaustive: true # who writes a default has thought of the rest
    funlen:
      lines: 70
      statements: -1
      ignore-comments: true
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: blank-imports # an import for its effects says why
        - name: context-as-argument # and as the first one
        - name: error-naming # errX and ErrX
        - name: error-strings # lower case, no full stop: they are put together
        - name: errorf # fmt.Errorf, not errors.New(fmt.Sprintf)
        - name: exported # what is exported is documented
          arguments: [disableStutteringCheck]
        - name: increment-decrement
        - name: indent-error-flow # the happy path stays at the left
        - name: range
        - name: receiver-naming # one name for the receiver of a type
        - name: unexported-return # an exported function returns what callers can name
        - name: unreachable-code
    sloglint:
      static-msg: true
      key-naming-case: snake

  exclusions:
    generated: strict
    rules:
      - path: _test\.go
        linters:
          - funlen # a table of cases is long and still read at one go
          - errcheck # a test looks at the error it is about
      - linters: [unused] # it misses calls through a generic interface
        text: 'func \(\*cachedTable\[V\]\)\.(cached|edit|insert|inMemory|readOne|readAll|fork|detach) is unused'

formatters:
  enable:
    - gofmt
    - goimports
  settings:
    goimports:
      local-prefixes: [github.com/belfryhq/belfry]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
