package tools

import (
	"fmt"
	"reflect"

	"pvelens/tools/internal/model/facts"
	"pvelens/tools/judge"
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
	r := reflect.New(t.Out).Interface()
	_, hasPostscript := r.(interface{ postscript() string })
	is := func(result any) bool { return reflect.TypeOf(r) == reflect.TypeOf(result) }
	return show.Join(" ", fmt.Sprint(budget(t.Name)>>10),
		show.If(forPeople(t.Name), "for-people"),
		show.If(t.Name == watchName, "whole"),
		show.If(hasPostscript, "postscript"),
		show.If(is(&judge.EvacuationPlan{}), "states-urgent"),
		show.If(is(&ContainerList{}) || is(&ServiceList{}) || is(&DiagnosisReport{}), "drop-unasked"),
		show.If(is(&facts.Result{}), "trim"),
		show.If(is(&DiagnosisReport{}), "shorten"),
		show.If(is(&UpdatesList{}), "more-rows"),
		firstToGo[t.Name])
}
