package conclusion

import (
	"cmp"

	"pvelens/tools/estate"
	"pvelens/tools/judge"
)

// isLostSSH reports whether a problem is the one that [Facts.addLostSSH] states.
func (f Facts) isLostSSH(c judge.RootCause) bool {
	return f.LostSSH != nil && c.Code == f.LostSSH.Code && c.Subject == f.LostSSH.Subject
}

// addLostSSH says why a part of the path is unknown. Its repair is the next step unless there is another.
func (f Facts) addLostSSH(a *Answer) {
	if f.LostSSH == nil || f.isHost() {
		return
	}
	a.add("not read", estate.ThingOf(f.LostSSH.Subject).Name+" "+f.LostSSH.Summary)
	a.mention(estate.Find(f.Diagnosis.Causes, f.isLostSSH))
	a.Next = cmp.Or(a.Next, f.LostSSH.Remedy)
}
