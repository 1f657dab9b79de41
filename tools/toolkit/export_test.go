//go:build ci

package toolkit

import (
	"fmt"

	"pvelens/tools/session"
	"pvelens/tools/show"
)

// Private names for the tests that need the tools. Those are in the package toolkit_test, because
// the tools import toolkit. They have the build tag ci, because Go compiles every tool again for them.
var (
	Chosen    = chosen
	Decode    = decode
	HasParam  = hasParam
	EnumValue = Param.enumValue
	SentSize  = (*Pager).sizeOf
)

const DefaultRows, MaxAnswer = defaultRows, maxAnswer

func MaxBytesOf(t Tool) int { return t.size.MaxBytes }

func Shorten(s *session.Session, t Tool, r show.Tabler) { shorten(s, t.size, r, defaultRows) }

func InShort(t Tool, r show.Tabler) string { return inShort(&session.Session{}, t.size, r) }

func Parts(p *Pager, r show.Tabler) ([][]byte, error) { return p.encode(&resultPage{report: r}, true) }

// SizePolicyOf describes how a tool's results are shortened.
func SizePolicyOf(t Tool) string {
	p := t.size
	return show.Join(" ", fmt.Sprint(p.MaxBytes>>10),
		show.If(p.ForPeople, "for-people"),
		show.If(p.Whole, "whole"),
		show.If(p.Postscript != nil, "postscript"),
		show.If(p.StatesUrgent != nil, "states-urgent"),
		show.If(p.DropUnasked != nil, "drop-unasked"),
		show.If(p.Trim != nil, "trim"),
		show.If(p.Shorten != nil, "shorten"),
		show.If(p.MoreRows != nil, "more-rows"),
		p.FirstToGo)
}
