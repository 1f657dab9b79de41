// Command pvelens is a read-only lens on Proxmox VE and the Docker workloads
// inside its guests, over key-based SSH: an MCP server on stdio and a command
// line with the same answers.
//
// Exit status: 0 ok, 1 failed or needs attention, 2 usage or invalid argument, 3 refused by the
// allowlist, 4 the answer is incomplete.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"pvelens/allowlist"
	"pvelens/tools/desktop"
	"pvelens/tools/model/column"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
	"pvelens/tools/userinput"
)

func main() {
	desktop.Current = desktop.System(runtime.GOOS)
	go allowlist.Hash() // the audit log begins with it, and it takes as long as reading the arguments and the profile
	os.Exit(untilSignal(func(ctx context.Context) int {
		return run(ctx, os.Args[1:], stdio{in: os.Stdin, out: os.Stdout, err: os.Stderr}, os.Getenv)
	}))
}

// lastWords is how long a program that was told to end may take for it.
var lastWords = 1500 * time.Millisecond

// untilSignal ends the context of f at the first SIGINT or SIGTERM. Whatever f
// does then, the program ends soon after, and at once when it is told again.
func untilSignal(f func(context.Context) int) int {
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		<-signals
		cancel()
		select {
		case <-signals:
		case <-time.After(lastWords):
		}
		os.Exit(exitFailed)
	}()
	return f(ctx)
}

// The exit statuses.
const (
	exitOK = iota
	exitFailed
	exitUsage
	exitRefused
	exitIncomplete
)

type stdio struct {
	in       io.Reader
	out, err io.Writer
}

// app is one run of the program.
type app struct {
	stdio
	getenv  func(string) string
	profile string
	detail  string
	at      string
	replay  string
	json    bool
	noColor bool
	why     bool // say more of what could not be read
	code    int  // exit status of a command that printed its answer

	format         outputFormat
	attentionFails bool // a warning or critical finding sets the exit status
	progressLine   progressLine

	selection        column.Selection
	selectedList     toolkit.Tool // the command's tool, once it has accepted the selection
	records          *records     // replace the rows of a list in JSON and CSV
	args             []string     // the command line, without habits
	output           string       // see setOutput
	preface          string       // says what a result is about, if that is not what was named
	holdsEmptySearch bool         // see emptySearch
	mostWorkloads    uint         // the limit of `top containers`; 0 is none
	lastEnv          atomic.Pointer[session.Env]

	// reading and sharedEnv are set in the app that runs a watched command line once.
	reading   *reading
	sharedEnv *session.Env
	// sleep replaces the pause between reads in tests. It returns false to stop.
	sleep func(time.Duration) bool

	flagCompletions []func() // see completeFlag

	serving bool // tell where the audit log begins
	// runsNothing is set where no command will be sent, so none has to be noted.
	runsNothing bool
	// keepsWatching is set once watch has accepted its arguments. It then uses what it can of a profile with a mistake.
	keepsWatching bool
	// askedAboutPrograms is set once init has asked whether ssh_config may start them.
	askedAboutPrograms bool

	mu        sync.Mutex
	close     []func()
	closed    bool                        // shutdown has run
	backends  map[string]*session.Backend // by the profile's own name
	addresses *notify.AddressBook
}

// run executes the command line and returns the exit status.
func run(ctx context.Context, args []string, io stdio, getenv func(string) string) int {
	return (&app{stdio: io, getenv: getenv}).runLine(ctx, args)
}

func (a *app) runLine(ctx context.Context, args []string) (code int) {
	defer a.shutdown()
	fail := a.fail
	if wantsNagios(args) {
		fail = a.unknown
	}
	defer func() {
		// A monitoring program would take Go's own exit status 2 for CRITICAL.
		if p := recover(); p != nil {
			code = fail(session.Errorf(show.Internal, "internal error: %v", p))
		}
	}()
	args = show.Each(args, a.forWindows)
	root := a.root()
	hideToolNames(root, args)
	root.SetContext(ctx)
	a.args = withColumnFlags(root, a.withoutHabits(root, args))
	root.SetArgs(a.args)
	defer a.saveNames()
	root.SetIn(a.in)
	root.SetOut(a.out)
	root.SetErr(a.err)
	if c, err := root.ExecuteContextC(ctx); err != nil {
		a.announceBadCommand(ctx, c, args, err)
		return fail(err)
	}
	return a.code
}

func (a *app) shutdown() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for i := len(a.close) - 1; i >= 0; i-- {
		a.close[i]()
	}
	a.close, a.closed = nil, true
}

// onExit runs f when the program ends, or at once if it has.
func (a *app) onExit(f func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.closed {
		f()
		return
	}
	a.close = append(a.close, f)
}

const about = "pvelens shows Proxmox VE and the Docker stacks in its guests. It only reads."

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:           "pvelens",
		Short:         "Read-only inspector for Proxmox VE",
		Long:          about,
		SilenceUsage:  true,
		SilenceErrors: true,
		RunE:          a.welcome,
		Version:       version(),
	}
	f := root.PersistentFlags()
	f.StringVar(&a.profile, "profile", "", "the profile `NAME`; demo and demo-outage are built in")
	f.StringVar(&a.detail, "detail", "", "with the `LEVEL` detailed, read more and list the sources")
	f.StringVar(&a.at, "at", "", "evaluate ages and thresholds as of `TIME`")
	f.StringVar(&a.replay, "replay", "", "read from the recording `FILE` instead of connecting")
	f.BoolVar(&a.json, "json", false, "the same as -o json")
	f.BoolVar(&a.noColor, "no-color", false, "disable colours")
	f.BoolVar(&a.why, "why", false, "the same as -o wide and -v")
	f.FuncP("output", "o", "`FORMAT`: wide for every column and the advice, json, or for lists csv", a.setOutput)
	a.completeFlag(root, "output", func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
		return outputsOf(c), cobra.ShellCompDirectiveNoFileComp
	})
	a.completeFlag(root, "profile", a.completeProfile)
	a.completeFlag(root, "detail", cobra.FixedCompletions([]string{"concise", "detailed"}, cobra.ShellCompDirectiveNoFileComp))
	root.PersistentPreRunE = func(c *cobra.Command, args []string) error {
		if c.Name() == cobra.ShellCompRequestCmd {
			for _, register := range a.flagCompletions {
				register()
			}
		}
		return cmp.Or(a.applyOutput(c), refuseEmptyValues(c, args), a.checkReplay(c, args))
	}
	root.SetFlagErrorFunc(a.badFlag)
	root.SetHelpFunc(printHelp)
	root.AddGroup(groups...)
	a.addCommands(root, commandRecords)
	root.InitDefaultCompletionCmd()
	root.InitDefaultHelpCmd()
	a.finish(root)
	return root
}

// completeFlag sets how a flag's value is completed. cobra keeps registered functions for ever,
// and with them all commands, so they are registered only when a shell asks for completions.
func (a *app) completeFlag(c *cobra.Command, flag string, complete cobra.CompletionFunc) {
	a.flagCompletions = append(a.flagCompletions, func() {
		_ = c.RegisterFlagCompletionFunc(flag, complete) // fails only for an unknown or registered flag
	})
}

// usage is a mistake on the command line.
func usage(format string, args ...any) *session.Error {
	return session.Errorf(show.InvalidArgument, format, args...)
}

// fail prints an error as one line, or as JSON too, and returns the exit status.
func (a *app) fail(err error) int {
	err = a.withRetypedChoices(err)
	e := *session.AsError(err)
	e.Message = show.Clip(e.Message, show.MaxError) // it may repeat a word of any length
	spoken := e
	spoken.Hint = asCommands(e.Hint)
	if a.draws(a.err) && !a.json { // a person has no use for the code
		s := page{Terminal: a.screen()}
		s.say(0, "pvelens: "+show.If(e.Code == show.Refused, "refused: ")+s.Local(spoken.Message)+".")
		m, hasSuggestions := errors.AsType[mistake](err)
		if hasSuggestions {
			spoken.Hint = m.remark
		}
		if e.Cause.IsRefusal() {
			s.steps("→ " + spoken.Hint)
		} else if spoken.Hint != "" {
			s.say(2, s.Paint(show.Cyan, "→")+" "+spoken.Hint)
		}
		s.suggestions(m.meant)
		fmt.Fprint(a.err, s.String())
	} else {
		fmt.Fprintf(a.err, "pvelens: %s\n", spoken.Error())
	}
	if a.json && a.format != formatCSV {
		_ = a.printJSON(failureLine{Error: errorFields(&e)})
	}
	return cmp.Or(map[show.Code]int{show.InvalidArgument: exitUsage, show.Refused: exitRefused}[e.Code], exitFailed)
}

// An errorJSON is an error as scripts get it.
type errorJSON struct {
	Code    show.Code `json:"code"`
	Hint    string    `json:"hint"`
	Message string    `json:"message"`
}

func errorFields(e *session.Error) errorJSON {
	return errorJSON{Code: e.Code, Hint: e.Hint, Message: e.Message}
}

// judgedAt parses --at.
func (a *app) judgedAt() (*time.Time, error) {
	if a.at == "" {
		return nil, nil
	}
	t, err := userinput.Past(a.at, time.Now())
	if err != nil {
		return nil, usage("--at: %v", err)
	}
	return &t, nil
}
