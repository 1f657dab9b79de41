package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"pvelens/profiles"
	"pvelens/tools/notify"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// The values of the profile's share.
const (
	shareCodes = "codes"
	shareNames = "names"
)

// A newTarget is not in the notify file yet. subscription is set for a topic that pvelens has chosen.
type newTarget struct {
	notify.Target
	subscription string
}

// readGivenTargets parses --notify. Standard input has one target a line.
func (m *monitorSetup) readGivenTargets(ctx context.Context) error {
	texts := show.Only(m.notify, func(text string) bool { return text != "-" })
	if len(texts) < len(m.notify) {
		input, err := m.readTargetInput(ctx)
		lines := show.Only(show.Each(strings.Split(input, "\n"), strings.TrimSpace), func(line string) bool { return line != "" && line[0] != '#' })
		if err != nil || len(lines) == 0 {
			return usage("--notify: no target could be read from standard input")
		}
		texts = append(texts, lines...)
	}
	for _, text := range texts {
		t, subscription, err := notify.ParseTarget(text)
		if err != nil {
			return usage("--notify: %s", err)
		}
		m.given = append(m.given, newTarget{t, subscription})
	}
	return nil
}

func (m *monitorSetup) readTargetInput(ctx context.Context) (string, error) {
	if terminal(m.in) {
		return m.readAnswer(ctx, "Target:")
	}
	input, err := io.ReadAll(io.LimitReader(m.in, 64<<10))
	return string(input), err
}

// setUpAlerts tests and saves the targets from the flags, the environment and the owner's answers.
func (m *monitorSetup) setUpAlerts(ctx context.Context) error {
	if m.assistant {
		return nil
	}
	before, err := m.savedTargets()
	if err != nil {
		return err
	}
	if m.share != "" { // first, so that a running monitor sends a new target no more than this
		if err := m.update(profiles.Update{Share: m.share}); err != nil {
			return err
		}
	}
	inEnvironment, err := notify.Targets("", m.getenv)
	if err != nil {
		return session.Errorf(show.Config, "%s", err)
	}
	unsaved := show.Only(inEnvironment, func(t notify.Target) bool {
		return !slices.ContainsFunc(before, func(saved notify.Target) bool { return saved.ID() == t.ID() })
	})
	if m.asks {
		err = m.askForTargets(ctx, before, unsaved)
	} else {
		err = m.addGivenTargets(ctx, append(m.given, show.Each(unsaved, func(t notify.Target) newTarget { return newTarget{Target: t} })...))
	}
	if p := m.current; err == nil && (m.asks && (p.AlertErrors || m.hasNewTarget) || m.share != "") && p.Share == shareNames && p.Logs.Any() {
		m.tell(show.Either(p.AlertErrors, "Alerts quote the program's error line, because alert_errors is on.",
			"To have alerts quote the program's error line, set alert_errors = true in the profile.") +
			" Such a line can hold a secret that pvelens fails to hide, which the service that delivers it could then read.")
	}
	return err
}

func (m *monitorSetup) addGivenTargets(ctx context.Context, targets []newTarget) error {
	for _, t := range targets {
		if err := m.addTarget(ctx, t); err != nil {
			return session.AsError(err).WithHint("that target was not saved; correct it and run: %s", m.again("--notify TARGET"))
		}
	}
	if m.hasNewTarget && m.share == "" && m.current.Share != shareNames {
		m.tell("Alerts have no names, so they cannot state a cause. To change that:", m.again("--share names"))
	}
	return nil
}

const targetChoices = "For push messages to your phone, type ntfy, which uses ntfy.sh and needs no account. " +
	"Or paste a URL for Telegram, Discord, Slack, Gotify or mail. For a server of your own, type ntfy=URL or webhook=URL. Type ? for examples."

// askForTargets goes on until a new target receives alerts, or the owner enters nothing.
func (m *monitorSetup) askForTargets(ctx context.Context, saved, inEnvironment []notify.Target) error {
	for _, t := range inEnvironment {
		m.introduce("A service does not see $" + notify.Variable(t.Kind) + ".")
		answer, err := m.choose(ctx, "Save that target?", replyYes)
		if answer == replyYes {
			err = m.tellFailure(m.addTarget(ctx, newTarget{Target: t}))
		}
		if err != nil {
			return err
		}
	}
	if m.hasNewTarget {
		return nil
	}
	introduction, question := []string{targetChoices}, "Where should alerts go? (Enter to skip)"
	if alerted := show.Only(saved, receivesAlerts); len(alerted) > 0 {
		introduction = []string{"Alerts go to " + strings.Join(show.Each(alerted, notify.Target.Name), ", ") + ". You can add another target" +
			show.If(!slices.ContainsFunc(saved, isHeartbeat), ", or a heartbeat URL that tells you when this computer is down") + ". Type ? for examples."}
		question = "Another target? (Enter to skip)"
	}
	m.introduce(introduction...)
	for !m.hasNewTarget {
		answer, err := m.readAnswer(ctx, question)
		if answer == "" || replyNo.matches(answer) {
			return err
		}
		if answer == "?" || replyYes.matches(answer) {
			m.tell("Type ntfy, or paste a URL like one of these:", notify.Examples()...)
		} else if err := m.tellFailure(m.addTypedTarget(ctx, answer)); err != nil {
			return err
		}
	}
	return nil
}

func (m *monitorSetup) addTypedTarget(ctx context.Context, text string) error {
	t, subscription, err := notify.ParseTarget(text)
	for errors.Is(err, notify.ErrUnknownKind) && strings.HasPrefix(text, "http") {
		kind, unanswered := m.readAnswer(ctx, "Which service is that, such as ntfy, webhook or heartbeat?")
		if unanswered != nil {
			return unanswered
		}
		if kind == "" {
			break
		}
		t, subscription, err = notify.ParseTarget(kind + "=" + text)
	}
	if err != nil {
		return usage("%s", err)
	}
	return m.addTarget(ctx, newTarget{t, subscription})
}

// tellFailure lets the owner try again. It returns only an error that ends the questions.
func (m *monitorSetup) tellFailure(err error) error {
	if err == nil || errors.Is(err, errUnanswered) {
		return err
	}
	m.tell("Not saved: " + session.AsError(err).Message + ".")
	return nil
}

// addTarget saves a target that has passed its test.
func (m *monitorSetup) addTarget(ctx context.Context, t newTarget) error {
	if !m.offline {
		_, f, err := m.fleet()
		if err != nil {
			return err
		}
		if err := m.testTargets(ctx, f, []notify.Target{t.Target}); err != nil {
			return err
		}
	}
	if t.subscription != "" {
		m.tell("In the ntfy app, subscribe to this topic, and keep its name secret:", t.subscription)
	}
	if m.asks && receivesAlerts(t.Target) {
		if err := m.confirmTarget(ctx); err != nil {
			return err
		}
	}
	setting, err := m.notifySetting()
	if err != nil {
		return err
	}
	if err := t.Save(m.expandHome(setting)); err != nil {
		return session.Errorf(show.Config, "cannot save the target: %s", err)
	}
	if m.current.Notify == "" {
		if err := m.update(profiles.Update{Notify: setting}); err != nil {
			return err
		}
	}
	m.hasNewTarget = m.hasNewTarget || receivesAlerts(t.Target)
	m.outcome.subscription = cmp.Or(t.subscription, m.outcome.subscription)
	m.tell("Saved in " + setting + ".")
	return nil
}

// notifySetting is the profile's notify, or a file of its own beside the profiles file.
func (m *monitorSetup) notifySetting() (string, error) {
	if m.current.Notify != "" {
		return m.current.Notify, nil
	}
	cfg, err := profiles.Load(m.path)
	if err != nil {
		return "", err
	}
	file, err := filepath.Abs(filepath.Join(filepath.Dir(m.path), "notify"+show.If(len(cfg.Profiles) > 1, "-"+m.current.Name)))
	if rest, ok := strings.CutPrefix(file, home(m.getenv)+"/"); ok {
		file = "~/" + rest
	}
	return file, err
}

// savedTargets are those that a service would have.
func (m *monitorSetup) savedTargets() ([]notify.Target, error) {
	targets, err := notify.Targets(m.expandHome(m.current.Notify), func(string) string { return "" })
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, session.Errorf(show.Config, "%s", err)
	}
	return targets, nil
}

const replyCodes reply = shareCodes

// confirmTarget fails unless the test message has arrived. For a profile's first target, the same answer
// settles whether alerts have names. An owner who has had codes keeps them.
func (m *monitorSetup) confirmTarget(ctx context.Context) error {
	saved, err := m.savedTargets()
	if err != nil {
		return err
	}
	var answer reply
	settlesShare := m.current.Share != shareNames && !slices.ContainsFunc(saved, receivesAlerts)
	if settlesShare {
		m.introduce("To say what is down and why, an alert names your sites, guests and services. The service that delivers it can read those names.",
			"  y  The test message arrived. Send alerts there, with names.",
			"  n  It did not arrive. Try another target.",
			"  c  It arrived, but send only codes and VMIDs.")
		answer, err = m.choose(ctx, "Send alerts there, with names?", replyNeeded, replyCodes)
	} else {
		answer, err = m.choose(ctx, "Did the test message arrive?", replyYes)
	}
	switch {
	case err != nil:
		return err
	case answer == replyNo:
		return usage("check the address and try again")
	case settlesShare:
		return m.update(profiles.Update{Share: show.Either(answer == replyYes, shareNames, shareCodes)})
	}
	return nil
}
