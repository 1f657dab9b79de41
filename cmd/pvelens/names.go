package main

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/containers"
	"pvelens/tools/topics/find"
	"pvelens/tools/userinput"
)

// kindFlags holds the flag that filters by each kind of thing.
var kindFlags = map[userinput.Kind]string{
	userinput.KindGuest: "guest", userinput.KindNode: "node", userinput.KindHost: "host", userinput.KindStorage: "storage",
	userinput.KindStack: "project", userinput.KindBackupServer: "server",
}

// A namedCommand makes a command take every kind of name. The command gets its arguments as typed,
// and only a name that it does not know is resolved.
type namedCommand struct {
	*app
	traits
	c   *cobra.Command
	run func(*cobra.Command, []string) error
	// at is the position of the name among the arguments, and slot the tool's argument there, or "".
	at   int
	slot string
	// addedFlags are the nameFlags that its tool lacks.
	addedFlags []string
}

// nameFlags are taken by every lookup. One that is not a filter of its tool stands for the name.
var nameFlags = []string{"node", "guest", "stack", "container"}

func (a *app) takeNames(c *cobra.Command) {
	n := namedCommand{app: a, traits: traitsOf(c), c: c, run: c.RunE}
	n.at, n.slot = nameSlot(c)
	checkArgs := c.Args
	c.Args = func(c *cobra.Command, args []string) error {
		isOnlyAName := n.hasNoSlot() && len(args) == 1
		if n.manyTerms || isOnlyAName {
			return nil
		}
		return checkArgs(c, args)
	}
	complete := c.ValidArgsFunction
	c.ValidArgsFunction = func(c *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
		switch {
		case len(args) == n.at && kindsOf(c) != nil:
			return a.completeSubject(c, word), cobra.ShellCompDirectiveNoFileComp
		case complete == nil:
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return complete(c, args, word)
	}
	for _, flag := range nameFlags {
		if c.Flags().Lookup(flag) == nil {
			c.Flags().String(flag, "", "")
			_ = c.Flags().MarkHidden(flag)
			a.completeFlag(c, flag, a.completeNames(userinput.Kind(flag)))
			n.addedFlags = append(n.addedFlags, flag)
		}
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		args, err := n.withNameFlags(joinGuestWords(args))
		if err != nil {
			return err
		}
		if err := c.Args(c, args); err != nil {
			return err
		}
		return n.answer(args)
	}
}

func (n namedCommand) hasNoSlot() bool { return n.slot == "" && !n.resolvesNames }

// given reports whether any of some flags is on the command line.
func (n namedCommand) given(flags ...string) bool {
	return slices.ContainsFunc(flags, n.c.Flags().Changed)
}

// withName returns the arguments with another name, or with none.
func (n namedCommand) withName(args []string, name ...string) []string {
	return slices.Concat(args[:n.at], name, args[n.at+1:])
}

// standsForName reports whether one of nameFlags was given, and is not to be passed to the tool.
func (n namedCommand) standsForName(flag string, args []string) bool {
	hasName := len(args) > n.at
	switch {
	case !n.given(flag), paramOf(n.c, flag) != nil:
		return false
	case slices.Contains(n.addedFlags, flag):
		return true
	case flag == "node": // which the tool takes only beside a guest
		return n.slot == "guest" && !hasName && !n.given("guest", "vmid")
	case flag != "guest":
		return false
	case n.given("stack", "container"):
		return true
	}
	takesTwoNames := n.resolvesNames || n.searchFlag != ""
	return takesTwoNames && hasName && args[n.at] != n.c.Flag(flag).Value.String()
}

// withNameFlags moves the values of nameFlags into the arguments, as GUEST/NAME if there are two.
func (n namedCommand) withNameFlags(args []string) ([]string, error) {
	moved := show.Only(nameFlags, func(flag string) bool { return n.standsForName(flag, args) })
	if len(moved) == 0 {
		return args, nil
	}
	name := strings.Join(show.Each(moved, func(flag string) string { return n.c.Flag(flag).Value.String() }), "/")
	switch {
	case len(args) <= n.at:
	case n.given("stack", "container"):
		name = args[n.at] + "/" + name
		args = n.withName(args)
	case n.resolvesNames:
		name += "/" + args[n.at]
		args = n.withName(args)
	}
	for _, flag := range moved {
		n.c.Flag(flag).Changed = false
	}
	switch kind := userinput.Kind(moved[len(moved)-1]); { // something of another kind may have its name
	case n.anyText:
	case kind == userinput.KindStack:
		name = "stack/" + name
		if chain, err := n.resolve(name); err == nil {
			name = selectorOf(chain)
		} else if !hasCode(err, show.Ambiguous) {
			return nil, err
		}
	case kind == userinput.KindContainer && n.resolvesNames && !n.fewSpellings:
		name = "container/" + name
	case isMachine(kind) && (n.resolvesNames || n.asksAbout != ""):
		name = qualified(kind, name)
	}
	return slices.Insert(args, min(n.at, len(args)), name), nil
}

// selectorOf names the first of a chain so that nothing else of its name is meant.
func selectorOf(chain []find.Referent) string {
	if isInsideMachine(chain[0].Kind) {
		return string(chain[0].Kind) + "/" + chain[1].Argument + "/" + chain[0].Argument
	}
	return qualified(chain[0].Kind, chain[0].Argument)
}

// qualified puts its kind before a name, unless the spelling already has one.
func qualified(kind userinput.Kind, name string) string {
	if strings.Contains(name, "/") || kind == userinput.KindGuest && !session.Digits(name) && selectsMachine(name) {
		return name
	}
	return string(kind) + "/" + name
}

// selectsMachine reports whether a name that has led to a machine could mean nothing else, as 104 and node/pve1.
func selectsMachine(name string) bool {
	guest, _ := userinput.Guest(name) // anything else has no VMID
	_, notAnAddress := userinput.Address(name)
	return guest.VMID != 0 || guest.Name != name || notAnAddress == nil
}

func isInsideMachine(kind userinput.Kind) bool {
	return kind == userinput.KindStack || kind == userinput.KindContainer
}

func isMachine(kind userinput.Kind) bool {
	return kind == userinput.KindGuest || kind == userinput.KindHost || kind == userinput.KindNode
}

func (n namedCommand) resolve(name string) ([]find.Referent, error) {
	env, err := n.env()
	if err != nil {
		return nil, err
	}
	defer n.clearProgress()
	return find.Resolve(n.c.Context(), env, n.profile, name)
}

func hasCode(err error, code show.Code) bool { return err != nil && session.AsError(err).Code == code }

// isNotFound also holds for a name that only a stopped Docker could have.
func isNotFound(err error) bool {
	return hasCode(err, show.NotFound) || hasCode(err, show.Unsupported) && session.AsError(err).Sought.Name != ""
}

// isFate reports whether an error says what has become of a thing that an earlier call saw.
func isFate(err error) bool {
	fates := []show.Cause{show.CauseGone, show.CauseDockerStopped, show.CauseOnlyRemembered}
	return slices.Contains(fates, session.CauseOf(err)) && session.AsError(err).Sought.Name == ""
}

// An emptySearch is the result of a search that found nothing, which has not been printed yet.
type emptySearch struct{ result show.Tabler }

func isEmpty(r show.Tabler) bool {
	switch list := r.(type) {
	case *containers.ContainerList:
		return list.Total == 0
	case *find.Finds:
		return list.Total == 0
	case *containers.WorkloadList:
		return len(list.Schedules) == 0
	case interface{ IsEmpty() bool }:
		return list.IsEmpty()
	}
	return false
}

func (emptySearch) Error() string { return "nothing was found" }

func (n namedCommand) answer(args []string) error { return n.choose(args, n.answerAsTyped(args)) }

func (n namedCommand) answerAsTyped(args []string) error {
	if err := n.checkTopic(args); err != nil {
		return err
	}
	if len(args) <= n.at {
		return n.answerForAll(args)
	}
	if n.manyTerms && len(args) > 2 {
		args = []string{args[0], strings.Join(args[1:], ",")}
	}
	switch {
	case n.hasNoSlot() && canLookUp(args...):
		return n.reinterpret(args, n.noWords(n.c, args))
	case n.hasNoSlot():
		return n.noWords(n.c, args)
	}
	err := n.run(n.c, args)
	switch {
	case choicesOf(err) != nil:
	case isFate(err) && (n.resolvesNames || n.describesOne || n.asksAbout != ""):
	case isNotFound(err) && n.resolvesNames && !n.fewSpellings, isNotFound(err) && n.takesClosest && session.AsError(err).Sought.Name != "":
		return n.unknownName(args, err) // its tool has searched every kind
	case isNotFound(err), hasCode(err, show.InvalidArgument) && n.hasWrongForm(args[n.at]):
		return n.reinterpret(args, err)
	case hasCode(err, show.Config) && n.anyText && n.searchFlag != "": // a profile without nodes has no guests
		return n.reinterpret(args, err)
	case err == nil && !n.json:
		n.pointTo(n.related(args[n.at])...)
	}
	return err
}

// related returns the commands for what a reader may have expected on the screen about a name.
func (n namedCommand) related(name string) []suggestion {
	is := func(kind userinput.Kind) bool { return slices.Contains(n.seen(n.c, kind), name) }
	offer := func(title string, words ...string) []suggestion {
		return []suggestion{{n.commandLine(words...).line, title}}
	}
	switch p := recordOf(n.c).related; {
	case p.kind != "" && is(p.kind):
		return offer(p.title, append(strings.Fields(p.line), name)...)
	case n.slot == "port" && is(userinput.KindGuest):
		return offer("For the guest with that VMID", n.c.Name(), "--guest", name)
	}
	return nil
}

func (n namedCommand) answerForAll(args []string) error {
	err := n.run(n.c, args)
	if err == nil && n.inGuest != "" && !n.given("subject", "guest", "vmid", "node") {
		n.pointTo(suggestion{n.commandLine(n.c.Name(), "GUEST").line, "For the " + n.inGuest + " inside a guest"})
	}
	if err == nil && n.why {
		n.pointTo(show.Each(recordOf(n.c).further, n.further)...)
	}
	if hasCode(err, show.InvalidArgument) {
		return n.invalidArgument(err)
	}
	return err
}

// further suggests one of the further commands of a record, under the title of its topic if it has one.
func (n namedCommand) further(line string) suggestion {
	words := strings.Fields(line)
	s := n.titled(n.c, words[0], words[1:]...)
	if len(words) > 1 {
		s.title = topicTitles[words[len(words)-1]]
	}
	return s
}

// pointTo ends a screen with the commands for more.
func (n namedCommand) pointTo(more ...suggestion) {
	if !n.json && len(more) > 0 {
		s := page{Terminal: n.screen()}
		s.suggestions(more)
		fmt.Fprint(n.out, "\n"+s.String())
	}
}

// reinterpret takes a name that the command has refused for search text, for the value of a flag,
// and last for another kind of thing.
func (n namedCommand) reinterpret(args []string, failure error) error {
	var empty emptySearch
	err := n.search(args)
	switch {
	case errors.As(err, &empty) && n.anyText:
		return n.afterEmptySearch(args, empty.result)
	case empty.result != nil, errors.Is(err, errNotTaken):
	case !isNotFound(err):
		return err
	case len(args) == 1:
		second := session.AsError(err)
		failure = session.Errorf(show.NotFound, "%s, and %s", session.AsError(failure).Message, second.Message).WithHint("%s", second.Hint)
	}
	flag, value := choiceNamed(n.c, args[n.at])
	if flag != "" && len(args) == 1 {
		return n.with(flag, value, nil)
	}
	chain, err := n.resolveForHint(args[n.at])
	if choices := choicesOf(err); choices != nil {
		if n.asksAbout != "" && isNotFound(failure) && !slices.ContainsFunc(choices.Items, n.takesChoice) {
			missing := n.noSuchThing(args[n.at], failure) // however many other things have that name
			missing.Choices = choices
			return missing
		}
		return err
	}
	if err == nil && chain[0].Absence != nil && !n.answersWithoutIt(chain[0]) {
		err = chain[0].Absence
	}
	takesIt := n.asksAbout == "" || n.asksAbout == userinput.KindStack
	switch {
	case isFate(err) && takesIt:
		return err
	case err != nil:
		return n.unknownName(args, failure)
	}
	err = n.about(chain, args)
	isAboutAnotherWord := len(args) > 1 && !errors.Is(err, errNotTaken)
	switch {
	case !isNotFound(err), isAboutAnotherWord:
		return err
	case len(args) > n.at+1:
		return failure
	}
	return n.otherKind(chain, args, failure)
}

// answersWithoutIt reports whether a command about whole guests can answer for a thing that is only remembered,
// as backups can for a service of a stopped guest.
func (n namedCommand) answersWithoutIt(thing find.Referent) bool {
	isAboutGuests := n.asksAbout == "" && !n.describesOne && n.slot != "port" && slices.Contains(kindsOf(n.c), userinput.KindGuest)
	return isAboutGuests && thing.Absence.Cause != show.CauseGone
}

// afterEmptySearch tries the other meanings of a text that matched nothing. None of them makes the command fail.
func (n namedCommand) afterEmptySearch(args []string, empty show.Tabler) error {
	flag, value := choiceNamed(n.c, args[0])
	if n.with(flag, value, nil) == nil {
		return nil
	}
	chain, err := n.resolveForHint(args[0])
	if err != nil {
		defer n.pointTo(n.suggestions(n.c, args, inDescription)...)
		return n.show(empty)
	}
	wasSearched := isInsideMachine(chain[0].Kind) || chain[0].Kind == userinput.KindService
	wouldMisleadScript := n.json && !isMachine(chain[0].Kind) // it would get the rows of a site's whole guest
	if !wasSearched && !wouldMisleadScript && chain[0].Absence == nil && n.about(chain, args) == nil {
		return nil
	}
	return n.show(empty)
}

// hasWrongForm reports whether a name cannot be what the command's argument is.
func (n namedCommand) hasWrongForm(name string) bool {
	switch {
	case strings.HasPrefix(name, "stack/"): // which is no spelling of a guest
		return true
	case n.slot == "network":
		return !strings.Contains(name, "/")
	}
	return n.slot == "port" && !session.Digits(name)
}

var errNotTaken error = session.Errorf(show.NotFound, "the command does not take such a name")

// with runs the command with one more flag.
func (n namedCommand) with(flag, value string, args []string) error {
	if paramOf(n.c, flag) == nil || n.c.Flags().Changed(flag) {
		return errNotTaken
	}
	_ = n.c.Flags().Set(flag, value) // the tool checks the value
	defer func() { n.c.Flags().Lookup(flag).Changed = false }()
	return n.run(n.c, args)
}

// search takes the arguments for what selects rows. A number is a mistyped VMID instead.
func (n namedCommand) search(args []string) error {
	if n.searchFlag == "" || session.Digits(args[0]) {
		return errNotTaken
	}
	if len(args) == 2 { // the machine may come second
		err := n.run(n.c, []string{args[1], args[0]})
		if !isNotFound(err) || !n.manyTerms {
			return err
		}
		if n.namesMachine(args[0]) { // which lacks the package
			return errNotTaken
		}
	}
	n.holdsEmptySearch = true
	defer func() { n.holdsEmptySearch = false }()
	return n.with(n.searchFlag, strings.Join(args, ","), nil)
}

// namesMachine reports whether a word is a guest or node, without a search for other things.
func (n namedCommand) namesMachine(word string) bool {
	guest, _ := userinput.Guest(word) // anything else has no VMID
	isWord := func(name string) bool { return strings.EqualFold(name, path.Base(word)) }
	return guest.VMID != 0 || slices.ContainsFunc(n.seen(n.c, userinput.KindGuest, userinput.KindNode), isWord)
}

// about runs the command for a thing, or else for the machine that it runs in. A guest never stands for its node.
// A screen that is about something else than the name says so first.
func (n namedCommand) about(chain []find.Referent, args []string) error {
	thing, name := chain[0], args[n.at]
	isGuess := thing.IsGuess || session.Digits(name) && !isMachine(thing.Kind) // a VMID that is also a port
	if isGuess && (n.asksAbout != "" || !n.printsScreen()) {
		return errNotTaken
	}
	defer func() { n.preface = "" }()
	showsItsGuest := n.describesGuest && n.printsScreen() && len(chain) > 1 && chain[1].Kind == userinput.KindGuest
	if n.asksAbout != "" && !showsItsGuest {
		return n.aboutOwnKind(chain, args)
	}
	switch {
	case isGuess:
		n.preface = fmt.Sprintf("Nothing matches %s exactly. This is about %s.", show.Quote(name), thing.Label)
	case n.anyText && isMachine(thing.Kind) && !selectsMachine(name):
		n.preface = fmt.Sprintf("No %s matches %s. This is about all of %s.", cmp.Or(n.lists, "row"), show.Quote(name), machineLabel(thing))
	}
	err := n.aboutFirst(chain, args)
	if !isNotFound(err) || isMachine(thing.Kind) || len(chain) == 1 {
		return err
	}
	n.preface = fmt.Sprintf("This is about all of %s, which has the %s %s. For the %[2]s itself, run %[4]s.",
		chain[1].Label, thing.Kind, thing.Label, n.commandLine("show", name))
	if thing.Absence != nil {
		n.preface = fmt.Sprintf("This is about all of %s, where the %s %s was last seen.", chain[1].Label, thing.Kind, thing.Label)
	}
	return n.aboutFirst(chain[1:], args)
}

// aboutOwnKind is about for a command that says whether something exists or works. A machine can still select
// the rows of a list. For a script, its bare name cannot, because machines are often named after their stacks or storages.
func (n namedCommand) aboutOwnKind(chain []find.Referent, args []string) error {
	thing, name := chain[0], args[n.at]
	switch {
	case thing.Kind == n.asksAbout && n.hasItsType(thing.Kind, thing.Argument):
	case thing.Kind == n.asksAbout, !isMachine(thing.Kind):
		return errNotTaken
	case selectsMachine(name):
	case n.isList() && n.printsScreen():
		n.preface = fmt.Sprintf("No %s called %s was found. This is about all of %s.", n.asksAbout, show.ID(name), machineLabel(thing))
		n.holdsEmptySearch = true
		defer func() { n.holdsEmptySearch = false }()
	default:
		return errNotTaken
	}
	err := n.aboutFirst(chain, args)
	switch empty, isEmpty := errors.AsType[emptySearch](err); {
	case isEmpty && isFilteredOut(empty.result):
		return n.show(empty.result)
	case isEmpty: // a stopped guest does not excuse a missing stack
		return errNotTaken
	}
	return err
}

// guestType is the only one that the command lists, or "".
func (n namedCommand) guestType() userinput.GuestType {
	return userinput.GuestType(recordOf(n.c).preset["type"])
}

// hasItsType is false for a guest of the type that vms or lxc does not list.
func (n namedCommand) hasItsType(kind userinput.Kind, argument string) bool {
	if n.guestType() == "" || kind != userinput.KindGuest {
		return true
	}
	cluster, vmid := path.Split(argument)
	_, err := n.resolve(cluster + string(n.guestType()) + "/" + vmid)
	return err == nil
}

// machineLabel adds the kind that the label of a node or host lacks.
func machineLabel(machine find.Referent) string {
	return show.If(machine.Kind != userinput.KindGuest, string(machine.Kind)+" ") + machine.Label
}

func (n namedCommand) aboutFirst(chain []find.Referent, args []string) error {
	thing := chain[0]
	flag := kindFlags[thing.Kind]
	fitsSlot := n.slot != "" && isMachine(thing.Kind) && slices.Contains(kindsOf(n.c), thing.Kind)
	switch {
	case thing.Kind == n.showsOne && n.selects():
		n.selection.Filters = append(n.selection.Filters, string(thing.Kind)+"="+path.Base(thing.Argument))
		if err := n.applySelection(n.c); err != nil {
			return err
		}
		return n.run(n.c, n.withName(args))
	case thing.Kind == n.showsOne:
		detail := subcommandNamed(n.c.Root(), "show")
		detail.SetContext(n.c.Context())
		return detail.RunE(detail, []string{selectorOf(chain)})
	case isInsideMachine(thing.Kind) && (n.takesPaths || n.asksAbout == thing.Kind):
		return n.run(n.c, n.withName(args, chain[1].Argument+"/"+thing.Argument))
	case n.slot == "port" && !isMachine(thing.Kind) && len(chain) > 1:
		return n.with("name", thing.Argument, n.withName(args))
	case flag != n.slot && paramOf(n.c, flag) != nil:
		return n.with(flag, thing.Argument, n.withName(args))
	case fitsSlot && thing.Argument != args[n.at]:
		return n.run(n.c, n.withName(args, thing.Argument))
	}
	return errNotTaken
}

// describe says what a name stands for, and where that is.
func describe(chain []find.Referent) string {
	text := fmt.Sprintf("%s is a %s", chain[0].Label, chain[0].Kind)
	switch {
	case len(chain) == 1:
		return text
	case chain[1].Kind == userinput.KindGuest:
		return text + " in " + chain[1].Label
	}
	return text + " on " + chain[1].Label
}
