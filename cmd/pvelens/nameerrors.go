package main

import (
	"cmp"
	"slices"
	"strings"

	"pvelens/tools/model"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/topics/find"
	"pvelens/tools/userinput"
)

// otherKind is the error for a name that exists, but for which the command has no answer.
func (n namedCommand) otherKind(chain []find.Referent, args []string, failure error) error {
	meant := []suggestion{n.titled(n.c, cmp.Or(n.forOthers, "show"), args[n.at])}
	outermost := chain[len(chain)-1]
	around := model.ValueOr(model.Find(chain, func(r find.Referent) bool { return isMachine(r.Kind) }), outermost)
	machine := show.Choice{Kind: around.Kind, Argument: around.Argument, Label: machineLabel(around)}
	switch {
	case outermost.Kind == userinput.KindBackupServer:
		meant[0] = n.titled(n.c, "backup-server-health", outermost.Argument)
	case n.forOthers != "":
	case n.asksAbout != "" && n.takesChoice(machine):
		whole := n.lineOfRewording(n.reworded(args, args[n.at], machine))
		meant = append(meant, suggestion{whole.line, "For " + machine.Label})
	case outermost.Kind == userinput.KindNode && len(chain) > 1 && paramOf(n.c, "node") != nil:
		meant = append(meant, n.titled(n.c, n.c.Name(), "--node", outermost.Argument))
	case !needsName(n.c):
		meant = append(meant, n.titled(n.c, n.c.Name(), args[:n.at]...))
	}
	switch {
	case n.asksAbout != "" && (n.showsOne != "" || n.hasNoSlot()):
		failure = n.noSuchThing(args[n.at], failure)
	case n.asksAbout != "":
	case !slices.Contains(kindsOf(n.c), chain[0].Kind): // the tool took the name for another kind
		failure = session.Errorf(session.AsError(failure).Code, "%s has no answer for %s", n.c.Name(), show.Quote(args[n.at]))
	}
	return propose(failure, describe(chain), meant...)
}

// noSuchThing rewords the failure of a command that asks about one kind of thing.
func (n namedCommand) noSuchThing(name string, failure error) *session.Error {
	noun := cmp.Or(map[userinput.GuestType]string{userinput.LXC: "CT", userinput.QEMU: "VM"}[n.guestType()], string(n.asksAbout))
	return session.Errorf(session.AsError(failure).Code, "no %s called %s was found", noun, show.Quote(name))
}

// unknownName adds a command that works to the error for a name that nothing has.
func (n namedCommand) unknownName(args []string, failure error) error {
	if isFate(failure) {
		return failure
	}
	name := args[n.at]
	if n.slot == "port" && n.hasWrongForm(name) {
		failure = usage("%s is not a port, and no machine or service has that name", show.Quote(name)).
			WithHint("%s lists the ports in use, and %s checks one", n.commandLine(n.c.Name()), n.commandLine(n.c.Name(), "8080"))
	}
	if _, bare, _ := strings.Cut(name, "/"); slices.Contains(n.seen(n.c), bare) {
		return propose(failure, "", n.titled(n.c, "find", bare)) // something else may have its name
	}
	near := show.Near(name, n.seen(n.c))
	if len(near) == 1 && !strings.EqualFold(near[0], name) && !session.Digits(name) {
		if n.takes(entry{c: n.c}, near[0]) {
			corrected := func(name string) suggestion { return n.titled(n.c, n.c.Name(), n.withName(args, name)...) }
			return propose(failure, "", n.forEachGuest(n.c, near[0], corrected)...)
		}
		return propose(failure, "", n.showLines(n.c, near[0])...)
	}
	e := session.AsError(failure)
	hasCommand := strings.Contains(asCommands(e.Hint), "`pvelens ")
	meant := n.suggestions(n.c, []string{name}, inDescription)
	isWord := len(meant) > 0 && n.slot != "port" && !slices.Contains(n.seen(n.c), name)
	list := n.titled(n.c, n.c.Name(), args[:n.at]...)
	switch {
	case isWord && needsName(n.c):
		return propose(failure, "", meant...)
	case isWord:
		return propose(failure, show.If(!hasCommand, e.Hint), including(meant, list)...)
	case hasCommand:
		return failure
	case needsName(n.c):
		list = n.titled(n.c, "guests")
	}
	return e.WithHint("%s", strings.Replace(show.Join("; ", e.Hint, "try "+list.String()), "?; try", "? Or try", 1))
}

// invalidArgument adds a command to the error for an unknown order or state, or for a missing name.
func (n namedCommand) invalidArgument(err error) error {
	for _, flag := range []string{"by", "state", "status"} {
		p := paramOf(n.c, flag)
		if p == nil || !n.given(flag) {
			continue
		}
		value := n.c.Flag(flag).Value.String()
		if !slices.Contains(p.Enum, value) {
			for _, s := range flagSpellings {
				if slices.Contains(s.targets, flag) && n.given(s.name) {
					err = usage("--%s must be one of %s", s.name, strings.Join(p.Enum, ", "))
				}
			}
			return propose(err, "", including(n.suggestions(n.c, []string{value}, asValue), n.titled(n.c, n.c.Name()))...)
		}
	}
	hasAdvice := session.AsError(err).Hint != "" && n.withoutName == ""
	if hasAdvice || !needsName(n.c) || n.given(n.slot) {
		return err
	}
	example := n.titled(n.c, "help", n.c.Name())
	kinds := kindsOf(n.c)
	if kinds != nil && n.seen(n.c, kinds[0]) != nil {
		example = n.titled(n.c, n.c.Name(), n.seen(n.c, kinds[0])[0])
	}
	if n.withoutName != "" {
		return session.AsError(err).WithHint("for example, %s. %s shows which need a %s", example, n.commandLine(n.withoutName), n.c.Name())
	}
	return session.AsError(err).WithHint("for example, %s", example)
}

// checkTopic looks up a first argument that should be a topic.
func (n namedCommand) checkTopic(args []string) error {
	if n.at == 0 || n.given("topic") {
		return nil
	}
	topic := paramOf(n.c, "topic")
	list := suggestion{n.commandLine("help", n.c.Name()).line, "Describe the topics"}
	if len(args) == 0 {
		return usage("a topic is required: one of %s", strings.Join(topic.Enum, ", ")).WithHint("%s describes them", list)
	}
	if strings.ContainsAny(args[0], ", ") || slices.Contains(topic.Enum, choiceFor(*topic, strings.ToLower(args[0]))) {
		return nil
	}
	meant := n.suggestions(n.c, args, loosely)
	if len(args) == 1 && slices.Contains(n.seen(n.c, userinput.KindGuest), args[0]) {
		meant = slices.Insert(meant, 0, n.titled(n.c, n.c.Name(), "guests", args[0]))
	}
	return propose(usage("%s is not a topic", show.Quote(args[0])), "", append(meant, list)...)
}
