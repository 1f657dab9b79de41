package judge

import (
	"slices"

	"pvelens/allowlist"
	"pvelens/tools/model"
	"pvelens/tools/model/phrase"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// errorWindow is how many seconds before a failure a logged error can still be its reason. It
// covers systemd's default start timeout.
const errorWindow = 120

// likeliestError returns the most specific error that a unit or container logged in a period.
func likeliestError(logged []parse.LoggedError, source string, from, to int64) (parse.LoggedError, bool) {
	candidates := show.Only(logged, func(e parse.LoggedError) bool {
		return e.Source == source && e.Time >= from && e.Time <= to
	})
	for _, known := range allowlist.LogPhrases() {
		for _, e := range slices.Backward(candidates) {
			if e.Class == known.Class {
				return e, true
			}
		}
	}
	return parse.LoggedError{}, false
}

// withLoggedError adds an error from the log to a finding, and its advice to the remedy. The
// remedy keeps its commands, which show the full message.
func (f *Finding) withLoggedError(logged parse.LoggedError) *Finding {
	return f.withLoggedMeaning(logged, logErrorMeanings[logged.Class])
}

func (f *Finding) withLoggedMeaning(logged parse.LoggedError, meaning failureMeaning) *Finding {
	if f == nil {
		return nil
	}
	f.facts.wording.citation = phrase.Citation{
		LoggedAt: logged.Time, Predicate: f.Wording().Clause.Predicate, Advice: model.ValueOr(f.Remedy, Remedy{}).Advice,
	}
	f.extendSummary("; its log shows " + meaning.what)
	f.facts.wording.citesLog = true
	f.Evidence = append(f.Evidence, fact("log_error", string(logged.Class)), fact("logged_at", show.At(logged.Time)))
	f.facts.localReason = slices.Contains(localErrors, logged.Class)
	f.deriveMessage()
	f.adviseStep(meaning.adviceFor(f.guestType()), meaning.replaces && f.Containers() != nil)

	guest := model.ThingOf(f.Subject).Guest()
	keepsName := logged.Class == allowlist.LogDNS && f.Code == "GUEST_SERVICE_FAILED" // only a container's name goes with it
	if slices.Contains(backendErrors, logged.Class) && !keepsName {
		f.mayFollowFrom(databaseCause(f.Subject))
	}
	if guest != "" && slices.Contains(missingDataErrors, logged.Class) {
		f.mayFollowFrom(shareCause(guest))
	}
	return f
}

// suggestLogAccess extends the advice for a failure whose error was not found, if log access is off.
func (j Judge) suggestLogAccess(f *Finding) {
	if f != nil && f.Remedy != nil && f.Severity != Info && j.LogAdvice != "" {
		step := f.unguardedRemedy()
		f.adviseStep(show.Join(" ", step.Advice, j.LogAdvice), step.replaces)
		f.facts.wording.suggestsLogs = true
	}
}

// guestType is lxc or qemu for a finding in a guest that is still being built, and otherwise "".
func (f *Finding) guestType() string {
	if f.draft == nil {
		return ""
	}
	return f.draft.judge.locate(f.Subject).guestType
}

// Errors that a failed database or an unmounted share causes in the applications that use it.
var (
	backendErrors     = []allowlist.LogError{allowlist.LogRefused, allowlist.LogDNS}
	missingDataErrors = []allowlist.LogError{allowlist.LogFile, allowlist.LogDatabaseFile, allowlist.LogDatabaseEmpty}
)

// localErrors are those that a broken dependency does not cause.
var localErrors = []allowlist.LogError{
	allowlist.LogConfig, allowlist.LogDockerConfig, allowlist.LogOption, allowlist.LogSetting, allowlist.LogAddressInUse,
	allowlist.LogLibrary, allowlist.LogRuntimeVersion, allowlist.LogCPU, allowlist.LogExecFormat,
}
