package show

import "pvelens/tools/userinput"

// Choices are the things that a name may mean.
type Choices struct {
	Name  string
	Items []Choice
}

// A Choice is one of them. Argument selects it alone, and Label names it to a person. Kind may be
// empty if only the tool that offers the choice takes it.
type Choice struct {
	Kind            userinput.Kind
	Argument, Label string
}
