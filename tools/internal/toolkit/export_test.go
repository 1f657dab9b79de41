package tools

import (
	"fmt"

	"pvelens/tools/show"
)

// Private names for the tests that import harness. Those are in the package tools_test, because
// harness imports tools.
var (
	Chosen       = chosen
	JudgeOf      = judgeOf
	OpenOf       = openOf
	Plain        = plain
	StatusOfScan = statusOfScan
)

type StatusIn = statusIn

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
